package org.apache.kafka.raft;

import static lockstep.Text.*;

import java.util.List;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.server.common.OffsetAndEpoch;

/** A message as its sender prints it, and the verb and the arguments of the command that delivers it. */
record Outbound(String printed, String verb, String arguments) {
    static Outbound request(ApiMessage message, SnapshotScale download) {
        if (message instanceof VoteRequestData request) {
            var vote = request.topics().get(0).partitions().get(0);
            String fields = "epoch=" + vote.replicaEpoch() + lastEpoch(vote.lastOffsetEpoch())
                + " last-offset=" + vote.lastOffset();
            return vote.preVote()
                ? new Outbound("PreVote " + fields, "vote", fields + " pre")
                : new Outbound("Vote " + fields, "vote", fields);
        }
        if (message instanceof BeginQuorumEpochRequestData request) {
            String fields = "epoch=" + request.topics().get(0).partitions().get(0).leaderEpoch();
            return new Outbound("BeginQuorumEpoch " + fields, "begin-quorum-epoch", fields);
        }
        if (message instanceof EndQuorumEpochRequestData request) {
            var end = request.topics().get(0).partitions().get(0);
            List<Integer> ids = end.preferredCandidates().stream().map(replica -> replica.candidateId()).toList();
            String fields = "epoch=" + end.leaderEpoch() + " candidates=";
            return new Outbound("EndQuorumEpoch " + fields + ids, "end-quorum-epoch", fields + list(ids));
        }
        if (message instanceof FetchRequestData request) {
            var fetch = request.topics().get(0).partitions().get(0);
            String fields = "epoch=" + fetch.currentLeaderEpoch() + " offset=" + fetch.fetchOffset()
                + lastEpoch(fetch.lastFetchedEpoch()) + " hw=" + orUnknown(fetch.highWatermark());
            return new Outbound("Fetch " + fields, "fetch", fields);
        }
        if (message instanceof FetchSnapshotRequestData request) {
            var fetch = request.topics().get(0).partitions().get(0);
            String fields = "epoch=" + fetch.currentLeaderEpoch()
                + " snapshot=" + fetch.snapshotId().epoch() + "@" + fetch.snapshotId().endOffset()
                + " position=" + download.toRecords(fetch.position());
            return new Outbound("FetchSnapshot " + fields, "fetch-snapshot", fields);
        }
        if (message instanceof ApiVersionsRequestData) {
            return new Outbound("ApiVersions", "api-versions", "");
        }
        throw new UnsupportedOperationException(message.toString());
    }

    static Outbound response(ApiMessage message, RaftLog log) {
        if (message instanceof VoteResponseData response) {
            var vote = response.topics().get(0).partitions().get(0);
            Errors error = Errors.forCode(vote.errorCode());
            String leader = leader(vote.leaderId(), vote.leaderEpoch());
            return new Outbound("Vote " + error + (vote.voteGranted() ? " granted" : " refused") + leader,
                "answer-vote", "granted=" + yesOrNo(vote.voteGranted()) + " error=" + error + leader);
        }
        if (message instanceof BeginQuorumEpochResponseData response) {
            var begin = response.topics().get(0).partitions().get(0);
            String fields = Errors.forCode(begin.errorCode()) + leader(begin.leaderId(), begin.leaderEpoch());
            return new Outbound("BeginQuorumEpoch " + fields, "answer-begin-quorum-epoch", "error=" + fields);
        }
        if (message instanceof EndQuorumEpochResponseData response) {
            var end = response.topics().get(0).partitions().get(0);
            String fields = Errors.forCode(end.errorCode()) + leader(end.leaderId(), end.leaderEpoch());
            return new Outbound("EndQuorumEpoch " + fields, "answer-end-quorum-epoch", "error=" + fields);
        }
        if (message instanceof FetchResponseData response) {
            return fetched(response.responses().get(0).partitions().get(0));
        }
        if (message instanceof FetchSnapshotResponseData response) {
            return chunk(response.topics().get(0).partitions().get(0), log);
        }
        if (message instanceof AddRaftVoterResponseData response) {
            return new Outbound("AddRaftVoter " + Errors.forCode(response.errorCode()), "", "");
        }
        if (message instanceof RemoveRaftVoterResponseData response) {
            return new Outbound("RemoveRaftVoter " + Errors.forCode(response.errorCode()), "", "");
        }
        throw new UnsupportedOperationException(message.toString());
    }

    private static Outbound fetched(FetchResponseData.PartitionData fetched) {
        Records records = (Records) fetched.records();
        String fields = Errors.forCode(fetched.errorCode())
            + leader(fetched.currentLeader().leaderId(), fetched.currentLeader().leaderEpoch())
            + " hw=" + orUnknown(fetched.highWatermark());
        if (fetched.divergingEpoch().epoch() >= 0) {
            fields += " diverging=" + fetched.divergingEpoch().epoch() + "@" + fetched.divergingEpoch().endOffset();
        } else if (fetched.snapshotId().epoch() >= 0) {
            fields += " snapshot=" + fetched.snapshotId().epoch() + "@" + fetched.snapshotId().endOffset();
        } else {
            fields += " records=" + runs(records);
        }
        return new Outbound("Fetch " + fields, "answer-fetch", "error=" + fields + Batches.voterArguments(records));
    }

    private static Outbound chunk(FetchSnapshotResponseData.PartitionSnapshot chunk, RaftLog log) {
        Errors error = Errors.forCode(chunk.errorCode());
        String leader = leader(chunk.currentLeader().leaderId(), chunk.currentLeader().leaderEpoch());
        if (error != Errors.NONE) {
            String arguments = "snapshot=0@0 size=0 position=0 error=" + error + leader;
            return new Outbound("FetchSnapshot " + error, "answer-fetch-snapshot", arguments);
        }
        OffsetAndEpoch id = new OffsetAndEpoch(chunk.snapshotId().endOffset(), chunk.snapshotId().epoch());
        Records whole = log.readSnapshot(id).orElseThrow().records();
        SnapshotScale scale = SnapshotScale.of(whole);
        int start = scale.toRecords(chunk.position());
        int end = scale.toRecords(chunk.position() + chunk.unalignedRecords().sizeInBytes());
        String fields = "snapshot=" + id.epoch() + "@" + id.offset() + " size=" + scale.toRecords(chunk.size())
            + " position=" + start + " records=" + (end - start);
        String arguments = fields + leader + Batches.voterArguments(whole);
        return new Outbound("FetchSnapshot NONE " + fields, "answer-fetch-snapshot", arguments);
    }

    private static String leader(int id, int epoch) {
        return " leader=" + orNone(id) + " epoch=" + epoch;
    }

    /** Kafka sends epoch 0 for an empty log. */
    private static String lastEpoch(int epoch) {
        return " last-epoch=" + (epoch == 0 ? "none" : epoch);
    }
}
