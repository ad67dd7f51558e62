package org.apache.kafka.controller;

import static lockstep.Text.*;

import java.util.*;
import java.util.function.Supplier;
import lockstep.*;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.*;
import org.apache.kafka.server.common.*;

/** `component: controller` on Kafka's managers. Each handler follows its namesake in QuorumController. */
public final class ControllerHarness extends Harness {
    final List<PartitionName> partitions = new ArrayList<>();
    /** The offset of the next record. Offset 0 has the quorum's LeaderChange record. */
    long nextOffset = 1;
    private final Managers managers = new Managers(clock);
    private boolean isActive;

    public ControllerHarness() {
        setFeature(MetadataVersion.FEATURE_NAME, MetadataVersion.latestProduction().featureLevel());
    }

    PartitionRegistration partition(PartitionName name) {
        return managers.replication.getPartition(name.topicId(), name.index());
    }

    Map<Integer, BrokerRegistration> brokers() {
        return managers.cluster.brokerRegistrations();
    }

    @Override
    protected void handle(Command command) {
        switch (command.verb()) {
            case "broker" -> seedBroker(command.first());
            case "partition" -> seedPartition(command);
            default -> {
                if (!isActive) {
                    activate();
                }
                handleWhileActive(command);
            }
        }
    }

    private void handleWhileActive(Command command) {
        switch (command.verb()) {
            case "show" -> partitions.forEach(name -> print(name + " " + RecordText.partition(partition(name))));
            case "brokers" -> new TreeMap<>(brokers()).values().forEach(broker -> print(RecordText.broker(broker)));
            case "advance" -> clock.sleep(command.first());
            case "register" -> respond("BrokerRegistration ", () -> registerBroker(command));
            case "heartbeat" -> print(processBrokerHeartbeat(command));
            case "alter-partition" -> respond("AlterPartition ", () -> alterPartition(command));
            case "elect" -> respond("", () -> electLeaders(command));
            case "reassign" ->
                respond("", () -> alterPartitionReassignments(command, Command.parseList(command.word(1))));
            case "cancel-reassignment" -> respond("", () -> alterPartitionReassignments(command, null));
            case "config" -> respond("", () -> incrementalAlterConfigs(command));
            case "unregister" -> respond("", () -> unregisterBroker(command.first()));
            default -> throw new UnsupportedOperationException(command.verb());
        }
    }

    private static Uuid directory(int broker) {
        return new Uuid(7, broker);
    }

    private static Uuid incarnation(int number) {
        return new Uuid(9, number);
    }

    private void setFeature(String name, short level) {
        managers.features.replay(new FeatureLevelRecord().setName(name).setFeatureLevel(level));
    }

    private void seedBroker(int id) {
        append(new RegisterBrokerRecord()
            .setBrokerId(id)
            .setBrokerEpoch(1000 + id)
            .setIncarnationId(incarnation(id))
            .setLogDirs(List.of(directory(id)))
            .setFenced(false));
    }

    private void seedPartition(Command command) {
        PartitionName name = PartitionName.parse(command.word(0));
        if (name.index() == 0) {
            append(new TopicRecord().setName(name.topic()).setTopicId(name.topicId()));
        }
        append(new PartitionRecord()
            .setTopicId(name.topicId())
            .setPartitionId(name.index())
            .setReplicas(command.list("replicas"))
            .setDirectories(command.list("replicas").stream().map(ControllerHarness::directory).toList())
            .setIsr(command.list("isr"))
            .setLeader(command.list("isr").get(0))
            .setLeaderEpoch(0)
            .setPartitionEpoch(0));
        partitions.add(name);
    }

    private void activate() {
        if (!"0".equals(settings.get("metadata.max.idle.interval.ms"))) {
            throw new UnsupportedOperationException("this harness writes no NoOp records");
        }
        isActive = true;
        if (!"off".equals(settings.get("elr"))) {
            setFeature(EligibleLeaderReplicasVersion.FEATURE_NAME, (short) 1);
            append(new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setName("min.insync.replicas")
                .setValue("1"));
        }
        long balanceSeconds = Long.parseLong(settings.getOrDefault("leader.imbalance.check.interval.seconds", "300"));
        long uncleanMs = Long.parseLong(settings.getOrDefault("unclean.leader.election.interval.ms", "300000"));
        managers.activate(1000 * balanceSeconds, uncleanMs, this::write);
    }

    private void append(ApiMessage record) {
        managers.replay(record, nextOffset++);
    }

    private <T> T write(ControllerResult<T> result) {
        for (ApiMessageAndVersion record : result.records()) {
            // The allowance `last-leader`.
            if (record.message() instanceof PartitionChangeRecord change && List.of(-1).equals(change.lastKnownElr())) {
                change.setLastKnownElr(null);
            }
            print("record " + RecordText.record(record.message()));
            append(record.message());
            // The allowance `shutdown-flag`.
            if (record.message() instanceof RegisterBrokerRecord broker && broker.inControlledShutdown()) {
                print("record " + RecordText.record(new BrokerRegistrationChangeRecord()
                    .setBrokerId(broker.brokerId())
                    .setBrokerEpoch(broker.brokerEpoch())
                    .setInControlledShutdown((byte) 1)));
                nextOffset++;
            }
        }
        return result.response();
    }

    private void respond(String prefix, Supplier<Object> handler) {
        try {
            print(prefix + handler.get());
        } catch (ApiException refusal) {
            print(prefix + Errors.forException(refusal));
        }
    }

    private String registerBroker(Command command) {
        BrokerRegistrationRequestData request = new BrokerRegistrationRequestData()
            .setClusterId(Managers.CLUSTER)
            .setBrokerId(command.first())
            .setIncarnationId(incarnation(command.number("incarnation")))
            .setPreviousBrokerEpoch(command.number("previous-epoch"))
            .setLogDirs(List.of(directory(command.first())));
        FinalizedControllerFeatures features = managers.features.finalizedFeatures(Long.MAX_VALUE);
        var supported = request.features();
        features.featureMap().forEach((name, level) -> supported.add(new BrokerRegistrationRequestData.Feature()
            .setName(name)
            .setMinSupportedVersion(level)
            .setMaxSupportedVersion(level)));
        BrokerRegistrationReply reply = write(managers.cluster.registerBroker(request, nextOffset, features, true));
        return "NONE broker-epoch=" + reply.epoch();
    }

    private Errors unregisterBroker(int id) {
        write(managers.replication.unregisterBroker(id));
        return Errors.NONE;
    }

    /** The broker's current epoch, or the one that it was seeded with. */
    long epochOf(int broker) {
        return brokers().containsKey(broker) ? brokers().get(broker).epoch() : 1000 + broker;
    }

    private static int valueOr(Command command, String key, long otherwise) {
        return command.has(key) ? command.number(key) : (int) otherwise;
    }

    private String processBrokerHeartbeat(Command command) {
        int id = command.first();
        BrokerHeartbeatRequestData request = new BrokerHeartbeatRequestData()
            .setBrokerId(id)
            .setBrokerEpoch(valueOr(command, "broker-epoch", epochOf(id)))
            .setCurrentMetadataOffset(command.number("offset"))
            .setWantFence(command.has("want-fence"))
            .setWantShutDown(command.has("want-shut-down"));
        BrokerHeartbeatResponseData response = new BrokerHeartbeatResponseData();
        managers.cluster.trackBrokerHeartbeat(id, request.brokerEpoch());
        try {
            long registeredAt = managers.cluster.registerBrokerRecordOffset(id)
                .orElseThrow(() -> new StaleBrokerEpochException("not registered"));
            BrokerHeartbeatReply reply = write(managers.replication.processBrokerHeartbeat(request, registeredAt));
            if (reply.inControlledShutdown()) {
                managers.cluster.heartbeatManager().maybeUpdateControlledShutdownOffset(id, nextOffset - 1);
            }
            response.setIsCaughtUp(reply.isCaughtUp());
            response.setIsFenced(reply.isFenced());
            response.setShouldShutDown(reply.shouldShutDown());
        } catch (ApiException refusal) {
            response.setErrorCode(Errors.forException(refusal).code());
        }
        return "BrokerHeartbeat " + Errors.forCode(response.errorCode())
            + " caught-up=" + yesOrNo(response.isCaughtUp())
            + " fenced=" + yesOrNo(response.isFenced()) + " shut-down=" + yesOrNo(response.shouldShutDown());
    }

    private String alterPartition(Command command) {
        PartitionName name = PartitionName.parse(command.word(0));
        var proposal = new AlterPartitionRequestData.PartitionData()
            .setPartitionIndex(name.index())
            .setLeaderEpoch(valueOr(command, "leader-epoch", partition(name).leaderEpoch))
            .setPartitionEpoch(valueOr(command, "partition-epoch", partition(name).partitionEpoch))
            .setLeaderRecoveryState(LeaderRecoveryState.valueOf(command.text("recovery", "RECOVERED")).value());
        Iterator<Integer> epochs = command.list("member-epochs").iterator();
        for (int member : command.list("isr")) {
            proposal.newIsrWithEpochs().add(new AlterPartitionRequestData.BrokerState()
                .setBrokerId(member)
                .setBrokerEpoch(epochs.hasNext() ? epochs.next() : epochOf(member)));
        }
        var topic =
            new AlterPartitionRequestData.TopicData().setTopicId(name.topicId()).setPartitions(List.of(proposal));
        AlterPartitionRequestData request = new AlterPartitionRequestData()
            .setBrokerId(command.number("from"))
            .setBrokerEpoch(valueOr(command, "broker-epoch", epochOf(command.number("from"))))
            .setTopics(List.of(topic));
        RequestHeaderData header = new RequestHeaderData().setRequestApiVersion(request.highestSupportedVersion());
        var context = new ControllerRequestContext(header, KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
        var answer = write(managers.replication.alterPartition(context, request)).topics().get(0).partitions().get(0);
        if (answer.errorCode() != Errors.NONE.code()) {
            return name + " " + Errors.forCode(answer.errorCode());
        }
        return name + " NONE leader=" + orNone(answer.leaderId()) + " leader-epoch=" + answer.leaderEpoch()
            + " isr=" + answer.isr() + " partition-epoch=" + answer.partitionEpoch();
    }

    private Errors electLeaders(Command command) {
        PartitionName name = PartitionName.parse(command.word(0));
        ElectionType type = command.has("unclean") ? ElectionType.UNCLEAN : ElectionType.PREFERRED;
        ElectLeadersRequestData request = new ElectLeadersRequestData().setElectionType(type.value);
        request.topicPartitions().add(
            new ElectLeadersRequestData.TopicPartitions().setTopic(name.topic()).setPartitions(List.of(name.index())));
        ElectLeadersResponseData response = write(managers.replication.electLeaders(request));
        return Errors.forCode(response.replicaElectionResults().get(0).partitionResult().get(0).errorCode());
    }

    private Errors alterPartitionReassignments(Command command, List<Integer> target) {
        PartitionName name = PartitionName.parse(command.word(0));
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition()
            .setPartitionIndex(name.index())
            .setReplicas(target);
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic()
            .setName(name.topic())
            .setPartitions(List.of(partition));
        var request = new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic));
        var response = write(managers.replication.alterPartitionReassignments(request));
        return Errors.forCode(response.responses().get(0).partitions().get(0).errorCode());
    }

    private Errors incrementalAlterConfigs(Command command) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, command.word(0));
        var change = Map.of(command.word(1), Map.entry(AlterConfigOp.OpType.SET, command.word(2)));
        return write(managers.configs.incrementalAlterConfigs(Map.of(topic, change), false, false)).get(topic).error();
    }
}
