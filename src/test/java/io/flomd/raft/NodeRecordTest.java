package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NodeRecordTest {
    private static final NodeAddress OWN = new NodeAddress("n1@01", "host1:28016");
    private static final NodeRecord EMPTY = NodeRecord.empty(OWN.name());
    private static final NodeRecord MEMBER =
            EMPTY.prepared(new UUID(1, 2), List.of(OWN)).member();

    @Test
    void nodeRecordAndHandshakeSurviveSerializationRoundTrip() {
        List<NodeRecord> records = List.of(
                EMPTY,
                EMPTY.withClusterSeen(),
                MEMBER,
                MEMBER.recovered(OWN, new UUID(3, 4), 7, 1_007).recovered(OWN, new UUID(5, 6), 9, 1_009),
                MEMBER.removed("ada: \\ C:\\new \nstate=MEMBER\r = #"));
        for (NodeRecord record : records) {
            assertThat(NodeRecord.of(record.bytes())).isEqualTo(record);
            NodeHandshake handshake = StubNode.handshake(record);
            assertThat(NodeHandshake.of(handshake.bytes())).isEqualTo(handshake);
        }
    }

    /**
     * The node file has a new format number so that an earlier release refuses it, because that release would use the
     * node name as the member id. The handshake keeps the old format number so that nodes of an earlier release can
     * still talk to this node.
     */
    @Test
    void sendsOldFormatNumberInHandshakeSoThatOlderNodesCanConnect() {
        assertThat(Utf8.decode(MEMBER.bytes())).startsWith("format=3\n");
        assertThat(MEMBER.forHandshake()).startsWith("format=2\nnode=n1\n");
    }

    @Test
    void rejectsNodeStateFileThatListsClusterMemberWithoutAddress() {
        byte[] bytes = Utf8.encode("format=1\nnode=n1\nstate=NEW\nmembers=n1,n2\n");
        assertThatThrownBy(() -> NodeRecord.of(bytes))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n1");
    }
}
