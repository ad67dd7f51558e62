package org.apache.kafka.raft;

import static org.apache.kafka.raft.Nodes.*;

import java.nio.ByteBuffer;
import java.util.*;
import lockstep.Command;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.server.common.OffsetAndEpoch;

/** Builds the messages that commands deliver to one replica. */
final class Inbound {
    /** The scale of the snapshot that the replica is downloading. */
    SnapshotScale download = SnapshotScale.NONE;
    private final int id;
    private final RaftLog log;

    Inbound(int id, RaftLog log) {
        this.id = id;
        this.log = log;
    }

    ApiMessage request(Command command) {
        int from = command.first();
        int epoch = command.number("epoch");
        int lastEpoch = Math.max(0, command.number("last-epoch"));
        ReplicaKey voter = key(command.has("voter") ? command.number("voter") : id);
        return switch (command.verb()) {
            case "vote" -> RaftUtil.singletonVoteRequest(
                PARTITION, CLUSTER, epoch, key(from), voter, lastEpoch,
                command.number("last-offset"), command.has("pre"));
            case "begin-quorum-epoch" ->
                RaftUtil.singletonBeginQuorumEpochRequest(PARTITION, CLUSTER, epoch, from, endpoints(from), voter);
            case "end-quorum-epoch" -> endQuorumEpoch(from, epoch, command.list("candidates"));
            case "add-voter" -> RaftUtil.addVoterRequest(
                CLUSTER, QuorumHarness.REQUEST_TIMEOUT_MS, voter, endpoints(voter.id()), !command.has("early"));
            case "remove-voter" -> RaftUtil.removeVoterRequest(CLUSTER, voter);
            case "fetch" -> fetch(command, lastEpoch);
            case "fetch-snapshot" -> fetchSnapshot(command);
            default -> throw new UnsupportedOperationException(command.verb());
        };
    }

    private static ApiMessage endQuorumEpoch(int leader, int epoch, List<Integer> candidates) {
        List<ReplicaKey> keys = candidates.stream().map(Nodes::key).toList();
        var request = RaftUtil.singletonEndQuorumEpochRequest(PARTITION, CLUSTER, epoch, leader, keys);
        // The allowance `removed-leader`.
        request.leaderEndpoints().add(new EndQuorumEpochRequestData.LeaderEndpoint()
            .setName(LISTENER.value())
            .setHost(address(leader).getHostString())
            .setPort(address(leader).getPort()));
        return request;
    }

    private static ApiMessage fetch(Command command, int lastEpoch) {
        var request = RaftUtil.singletonFetchRequest(PARTITION, Uuid.METADATA_TOPIC_ID, partition -> partition
            .setCurrentLeaderEpoch(command.number("epoch"))
            .setFetchOffset(command.number("offset"))
            .setLastFetchedEpoch(lastEpoch)
            .setHighWatermark(command.number("hw"))
            .setReplicaDirectoryId(directory(command.first())));
        request.replicaState().setReplicaId(command.first());
        return request.setMaxWaitMs(QuorumHarness.FETCH_WAIT_MS).setClusterId(CLUSTER);
    }

    private ApiMessage fetchSnapshot(Command command) {
        OffsetAndEpoch snapshot = position(command, "snapshot");
        SnapshotScale scale =
            log.readSnapshot(snapshot).map(reader -> SnapshotScale.of(reader.records())).orElse(SnapshotScale.NONE);
        int start = scale.toBytes(command.number("position"));
        int end = scale.toBytes(command.number("position") + command.number("max-records"));
        return RaftUtil.singletonFetchSnapshotRequest(
            CLUSTER, key(command.first()), PARTITION, command.number("epoch"), snapshot, end - start, start);
    }

    ApiMessage response(Command command, ApiMessage request) {
        int epoch = command.number("epoch");
        int leader = command.number("leader");
        Errors error = Errors.valueOf(command.text("error", "NONE"));
        short version = request.highestSupportedVersion();
        return switch (command.verb()) {
            case "answer-vote" -> RaftUtil.singletonVoteResponse(LISTENER, version, Errors.NONE, PARTITION, error,
                epoch, leader, command.text("granted", "no").equals("yes"), endpoints(leader));
            case "answer-begin-quorum-epoch" -> RaftUtil.singletonBeginQuorumEpochResponse(
                LISTENER, version, Errors.NONE, PARTITION, error, epoch, leader, endpoints(leader));
            case "answer-end-quorum-epoch" -> RaftUtil.singletonEndQuorumEpochResponse(
                LISTENER, version, Errors.NONE, PARTITION, error, epoch, leader, endpoints(leader));
            case "answer-fetch" -> RaftUtil.singletonFetchResponse(
                LISTENER, version, PARTITION, Uuid.METADATA_TOPIC_ID, Errors.NONE, leader, endpoints(leader),
                partition -> fillFetch(partition.setErrorCode(error.code()), command, (FetchRequestData) request));
            case "answer-fetch-snapshot" -> RaftUtil.singletonFetchSnapshotResponse(
                LISTENER, version, PARTITION, leader, endpoints(leader),
                partition -> fillChunk(partition.setErrorCode(error.code()), command));
            case "answer-api-versions" -> apiVersions(command).setErrorCode(error.code());
            default -> throw new UnsupportedOperationException(command.verb());
        };
    }

    private static void fillFetch(
            FetchResponseData.PartitionData partition, Command command, FetchRequestData request) {
        long base = request.topics().get(0).partitions().get(0).fetchOffset();
        OffsetAndEpoch diverging = position(command, "diverging");
        OffsetAndEpoch snapshot = position(command, "snapshot");
        partition.setHighWatermark(command.number("hw")).setRecords(Batches.fetched(command, base));
        partition.currentLeader().setLeaderEpoch(command.number("epoch")).setLeaderId(command.number("leader"));
        partition.divergingEpoch().setEpoch(diverging.epoch()).setEndOffset(diverging.offset());
        partition.snapshotId().setEpoch(snapshot.epoch()).setEndOffset(snapshot.offset());
    }

    private FetchSnapshotResponseData.PartitionSnapshot fillChunk(
            FetchSnapshotResponseData.PartitionSnapshot partition, Command command) {
        partition.currentLeader().setLeaderEpoch(command.number("epoch")).setLeaderId(command.number("leader"));
        if (partition.errorCode() != Errors.NONE.code()) {
            return partition;
        }
        OffsetAndEpoch snapshot = position(command, "snapshot");
        Optional<List<Integer>> voters = Batches.voterSets(command).values().stream().findFirst();
        MemoryRecords whole = Batches.snapshot(command.number("size"), snapshot.epoch(), voters);
        download = SnapshotScale.of(whole);
        int start = download.toBytes(command.number("position"));
        int end = download.toBytes(command.number("position") + command.number("records"));
        ByteBuffer chunk = whole.buffer().slice(start, end - start);
        partition.snapshotId().setEpoch(snapshot.epoch()).setEndOffset(snapshot.offset());
        partition.setSize(download.bytes()).setPosition(start);
        return partition.setUnalignedRecords(new UnalignedMemoryRecords(chunk));
    }

    private static ApiVersionsResponseData apiVersions(Command command) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        response.supportedFeatures().add(new ApiVersionsResponseData.SupportedFeatureKey()
            .setName("kraft.version")
            .setMaxVersion((short) command.number("highest")));
        return response;
    }

    /** Parses `EPOCH@END`. */
    private static OffsetAndEpoch position(Command command, String key) {
        String[] parts = command.text(key, "-1@-1").split("@");
        return new OffsetAndEpoch(Long.parseLong(parts[1]), Integer.parseInt(parts[0]));
    }
}
