package io.flomd.network;

import io.flomd.raft.tls.NodeIdentity;
import io.flomd.raft.tls.SharedSecret;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * An in-process network between nodes that a test can partition. On loopback, only the TLS certificate shows which host
 * a connection comes from. Each host therefore gets a trust manager that refuses hosts in other partitions. Creating a
 * partition also closes the connections that cross it. This class is thread-safe.
 */
final class SplitNetwork {

    /** Keys by host name. All networks share them, because creating one takes a tenth of a second. */
    private static final Map<String, X509ExtendedKeyManager> KEYS = new ConcurrentHashMap<>();

    /** The number of the partition that each host is in. Hosts that are not listed are in partition 0. */
    private final Map<String, Integer> sides = new HashMap<>();

    private final Map<SSLEngine, Connection> connections = new WeakHashMap<>();
    private int lastSide;

    private record Connection(String host, String peer) {}

    NodeIdentity identityOf(String host) {
        X509ExtendedKeyManager keys = KEYS.computeIfAbsent(
                host,
                name -> SharedSecret.identity(name, "the secret of this test").keys());
        return new NodeIdentity(keys, new Gate(host));
    }

    /** Separates these hosts from all others. */
    void separate(Collection<String> hosts) {
        Map<SSLEngine, Connection> crossing;
        synchronized (this) {
            lastSide++;
            hosts.forEach(host -> sides.put(host, lastSide));
            crossing = new HashMap<>(connections);
            crossing.values().removeIf(this::isOpen);
        }
        crossing.keySet().forEach(SSLEngine::closeOutbound);
    }

    /** Moves a host back to the main partition. */
    synchronized void reconnect(String host) {
        sides.remove(host);
    }

    synchronized void heal() {
        sides.clear();
    }

    private boolean isOpen(Connection connection) {
        return sides.getOrDefault(connection.host, 0).equals(sides.getOrDefault(connection.peer, 0));
    }

    private synchronized void admit(SSLEngine engine, Connection connection) throws CertificateException {
        if (!isOpen(connection)) {
            throw new CertificateException("the network is partitioned");
        }
        connections.put(engine, connection);
    }

    private final class Gate extends X509ExtendedTrustManager {
        private final String host;

        Gate(String host) {
            this.host = host;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, keyType, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String keyType, SSLEngine engine)
                throws CertificateException {
            // Prevent TLS session resumption, because a resumed session would skip the partition check below.
            engine.getHandshakeSession().invalidate();
            String peer = chain[0].getSubjectX500Principal().getName().substring("CN=".length());
            admit(engine, new Connection(host, peer));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String keyType, Socket socket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String keyType, Socket socket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String keyType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String keyType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
