package libraries;

import java.io.File;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.StateMachine;

final class RaftServers {
    // By default Ratis keeps its log in /tmp/raft-server, which a reboot may empty. The
    // default option, FORMAT, works only once: a restart fails, because the log exists.
    // After a lost disk, never reuse the ID: the server has forgotten its votes and log.
    static RaftServer start(RaftPeerId self, RaftGroup group, StateMachine settings,
            RaftProperties properties, File disk) throws IOException {
        RaftServerConfigKeys.setStorageDir(properties, List.of(disk));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(group)
                .setStateMachine(settings)
                .setProperties(properties)
                .setOption(StartupOption.RECOVER) // replays the log, or begins a new one
                .build();
        server.start();
        return server;
    }

    // By default the leader answers a read from its own data, even while it is cut off.
    // LINEARIZABLE asks a majority first, but Ratis 3.3 asks only once for each commit
    // index, so a leader that is cut off can repeat an answer until it steps down.
    static RaftProperties forProduction() {
        var properties = new RaftProperties();
        Read.setOption(properties, Read.Option.LINEARIZABLE);
        // Off by default. Your state machine must also implement takeSnapshot().
        Snapshot.setAutoTriggerEnabled(properties, true);
        Snapshot.setAutoTriggerThreshold(properties, 100_000); // entries
        // By default every snapshot stays, until the disk is full. SimpleStateMachineStorage
        // deletes old ones only if takeSnapshot() also saves each one's MD5 file.
        Snapshot.setRetentionFileNum(properties, 3);
        return properties;
    }
}
