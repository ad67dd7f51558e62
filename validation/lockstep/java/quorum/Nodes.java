package org.apache.kafka.raft;

import java.net.InetSocketAddress;
import java.util.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.network.ListenerName;

/** The identity of the quorum and of its replicas. Addresses are never resolved or connected to. */
final class Nodes {
    static final String CLUSTER = "lockstep";
    static final TopicPartition PARTITION = new TopicPartition("__cluster_metadata", 0);
    static final ListenerName LISTENER = ListenerName.normalised("CONTROLLER");
    static final SupportedVersionRange VERSIONS = new SupportedVersionRange((short) 0, (short) 1);

    static Uuid directory(int id) {
        return new Uuid(7, id);
    }

    static ReplicaKey key(int id) {
        return ReplicaKey.of(id, directory(id));
    }

    static InetSocketAddress address(int id) {
        return InetSocketAddress.createUnresolved("node-" + id + ".invalid", 1);
    }

    static Node node(int id) {
        return new Node(id, address(id).getHostString(), 1);
    }

    static Endpoints endpoints(int id) {
        return id < 0 ? Endpoints.empty() : Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(id)));
    }

    static VoterSet voterSet(List<Integer> ids) {
        Map<Integer, VoterSet.VoterNode> voters = new HashMap<>();
        ids.forEach(id -> voters.put(id, VoterSet.VoterNode.of(key(id), endpoints(id), VERSIONS)));
        return VoterSet.fromMap(voters);
    }
}
