package lockstep;

import java.util.*;
import java.util.function.Consumer;
import org.apache.kafka.clients.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.server.common.*;

/** Holds a leader's AlterPartition request until a command answers it. */
final class ControllerChannel implements NodeToControllerChannelManager {
    /** The proposal in flight, or null. */
    AlterPartitionRequestData.PartitionData proposal;
    private final Consumer<String> printer;
    private ControllerRequestCompletionHandler handler;
    private int requests;

    ControllerChannel(Consumer<String> printer) {
        this.printer = printer;
    }

    List<Integer> proposedIsr() {
        return proposal.newIsrWithEpochs().stream().map(member -> member.brokerId()).toList();
    }

    @Override
    public void sendRequest(AbstractRequest.Builder<?> request, ControllerRequestCompletionHandler handler) {
        this.handler = handler;
        proposal = ((AlterPartitionRequestData) request.build().data()).topics().get(0).partitions().get(0);
        requests++;
        printer.accept("-> controller #" + requests + " AlterPartition isr=" + proposedIsr()
            + " epoch=" + proposal.leaderEpoch() + " partition-epoch=" + proposal.partitionEpoch());
    }

    void answer(Command command, int leader) {
        var partition = new AlterPartitionResponseData.PartitionData()
            .setErrorCode(Errors.valueOf(command.word(0)).code())
            .setLeaderId(leader)
            .setLeaderEpoch(command.number("epoch"))
            .setPartitionEpoch(command.number("partition-epoch"))
            .setIsr(command.list("isr"));
        var topic = new AlterPartitionResponseData.TopicData()
            .setTopicId(LeaderHarness.PARTITION.topicId())
            .setPartitions(List.of(partition));
        complete(new AlterPartitionResponseData().setTopics(List.of(topic)));
    }

    void fail(Command command) {
        complete(new AlterPartitionResponseData().setErrorCode(Errors.valueOf(command.word(0)).code()));
    }

    private void complete(AlterPartitionResponseData response) {
        Objects.requireNonNull(proposal, "no request is in flight");
        proposal = null;
        AlterPartitionResponse body = new AlterPartitionResponse(response);
        handler.onComplete(new ClientResponse(null, null, "controller", 0, 0, false, null, null, body));
    }

    @Override
    public Optional<NodeApiVersions> controllerApiVersions() {
        return Optional.empty();
    }

    @Override
    public long getTimeoutMs() {
        return Long.MAX_VALUE;
    }

    @Override
    public void start() {}

    @Override
    public void shutdown() {}
}
