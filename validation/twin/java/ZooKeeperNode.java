import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Runs an unchanged ZooKeeper server with the given configuration file, and reports Kafka's znodes. */
public final class ZooKeeperNode extends QuorumPeerMain {
    private long zxid = -1;

    public static void main(String[] args) {
        ZooKeeperNode node = new ZooKeeperNode();
        Wire.open(node::state);
        try {
            node.initializeAndRun(args);
        } catch (Exception failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private Map<String, Object> state() throws IOException {
        if (quorumPeer == null || !quorumPeer.isAlive()) {
            return null;
        }
        ZooKeeperServer server = quorumPeer.getActiveServer();
        if (server == null || !server.isRunning()) {
            zxid = -1;
            return Map.of("started", true);
        }
        DataTree tree = server.getZKDatabase().getDataTree();
        long now = tree.lastProcessedZxid;
        if (now == zxid) {
            return null;
        }
        try {
            Map<String, Object> state = Map.of("started", true, "metadata", metadata(tree, now));
            zxid = now;
            return state;
        } catch (NoNodeException changing) {
            return Map.of("started", true);
        }
    }

    private static Map<String, Object> metadata(DataTree tree, long zxid) throws IOException, NoNodeException {
        Map<String, Object> partitions = new TreeMap<>();
        for (String topic : tree.getChildren("/brokers/topics", null, null)) {
            JsonNode assignment = read(tree, "/brokers/topics/" + topic, new Stat());
            for (String number : (Iterable<String>) assignment.path("partitions")::fieldNames) {
                String path = "/brokers/topics/" + topic + "/partitions/" + number + "/state";
                if (tree.getNode(path) == null) {
                    continue;
                }
                Stat stat = new Stat();
                JsonNode state = read(tree, path, stat);
                partitions.put(topic + "-" + number, Map.of(
                    "replicas", assignment.path("partitions").path(number),
                    "addingReplicas", orEmpty(assignment.path("adding_replicas").path(number)),
                    "removingReplicas", orEmpty(assignment.path("removing_replicas").path(number)),
                    "isr", state.path("isr"),
                    "leader", state.path("leader"),
                    "leaderEpoch", state.path("leader_epoch"),
                    "partitionEpoch", stat.getVersion(),
                    "recovering", state.path("leader_recovery_state").asInt() == 1));
            }
        }
        List<Integer> brokers = tree.getChildren("/brokers/ids", null, null).stream().map(Integer::valueOf).sorted().toList();
        return Map.of("version", zxid, "partitions", partitions, "unfenced", brokers);
    }

    private static Object orEmpty(JsonNode list) {
        return list.isMissingNode() ? List.of() : list;
    }

    private static JsonNode read(DataTree tree, String path, Stat stat) throws IOException, NoNodeException {
        return Wire.JSON.readTree(tree.getData(path, stat, null));
    }
}
