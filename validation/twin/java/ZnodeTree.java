import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** Prints Kafka's znodes on a stopped ZooKeeper server's disk, in the format of `show metadata`. */
public final class ZnodeTree {
    public static void main(String[] args) throws Exception {
        File disk = new File(args[0]);
        ZKDatabase database = new ZKDatabase(new FileTxnSnapLog(disk, disk));
        database.loadDataBase();
        printChildren(database.getDataTree(), "");
    }

    private static void printChildren(DataTree tree, String parent) throws NoNodeException {
        for (String name : new TreeSet<>(tree.getChildren(parent, null, null))) {
            String path = parent + "/" + name;
            if (path.equals("/zookeeper")) {
                continue;
            }
            Stat stat = new Stat();
            byte[] data = tree.getData(path, stat, null);
            String owner = stat.getEphemeralOwner() == 0 ? "" : " ephemeral=0x" + Long.toHexString(stat.getEphemeralOwner());
            String value = data == null ? "" : " " + new String(data, StandardCharsets.UTF_8);
            System.out.println(path + " version=" + stat.getVersion() + owner + value);
            printChildren(tree, path);
        }
    }
}
