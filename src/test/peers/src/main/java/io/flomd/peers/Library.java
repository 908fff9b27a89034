package io.flomd.peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.etcd.jetcd.Client;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.redisson.Redisson;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/**
 * A lock library and the server that it uses, which form one column of the result table. Each library is used as its
 * documentation recommends, with its default settings.
 */
enum Library {
    FLOMD("flomd, no lease", Server.FLOMD, Library::flomd),
    FLOMD_LEASE("flomd, lease", Server.FLOMD, Library::flomdWithLease),
    FLOMD_ON_DISK("flomd, lease, on disk", Server.FLOMD_ON_DISK, Library::flomdWithLease),
    REDISSON("Redisson", Server.REDIS, Library::redisson),
    SPRING_REDIS("Spring, Redis", Server.REDIS, Library::springRedis),
    HAZELCAST("Hazelcast", Server.HAZELCAST, Library::hazelcast),
    JETCD("jetcd", Server.ETCD, Library::jetcd),
    CURATOR_MUTEX("Curator, mutex", Server.ZOOKEEPER, Library::curatorMutex),
    CURATOR_SEMAPHORE("Curator, semaphore", Server.ZOOKEEPER, Library::curatorSemaphore),
    SPRING_JDBC("Spring, PostgreSQL", Server.POSTGRESQL, Library::springJdbc);

    /** Connects a client to a local port. */
    private interface Connector {
        NamedLock.Source open(int port);
    }

    final String title;
    final Server server;
    private final Connector connector;

    Library(String title, Server server, Connector connector) {
        this.title = title;
        this.server = server;
        this.connector = connector;
    }

    /** @param port the port of the library's server */
    NamedLock.Source open(int port) {
        return connector.open(port);
    }

    boolean isFlomd() {
        return server == Server.FLOMD || server == Server.FLOMD_ON_DISK;
    }

    private static ClientSettings.Builder settings(int port) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port));
    }

    /**
     * Uses a lease as the Spring Boot starter does with crash detection. Each lock is a transactional sequence, whose
     * release the client waits for, as the other libraries do.
     */
    private static NamedLock.Source flomdWithLease(int port) {
        FlomClient client = new FlomClient(settings(port)
                .lease(Duration.ofSeconds(30))
                .crashDetection(true)
                .build());
        return name -> NamedLock.of(client.lock("_S_" + name + "[1]"));
    }

    private static NamedLock.Source flomd(int port) {
        FlomClient client = new FlomClient(settings(port).build());
        return name -> NamedLock.of(client.lock(name));
    }

    private static NamedLock.Source redisson(int port) {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://127.0.0.1:" + port);
        var client = Redisson.create(config);
        return name -> NamedLock.of(client.getLock(name));
    }

    private static NamedLock.Source springRedis(int port) {
        LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1", port);
        connections.afterPropertiesSet();
        connections.start();
        RedisLockRegistry registry = new RedisLockRegistry(connections, "locks");
        return name -> NamedLock.of(registry.obtain(name));
    }

    private static NamedLock.Source hazelcast(int port) {
        ClientConfig config = new ClientConfig();
        config.getNetworkConfig().addAddress("127.0.0.1:" + port);
        config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        var map = HazelcastClient.newHazelcastClient(config).getMap("locks");
        return name -> new NamedLock(() -> map.lock(name), () -> map.unlock(name));
    }

    private static NamedLock.Source jetcd(int port) {
        Client client = Client.builder().endpoints("http://127.0.0.1:" + port).build();
        return name -> {
            EtcdLock lock = new EtcdLock(client, name);
            return new NamedLock(lock::lock, lock::unlock);
        };
    }

    private static NamedLock.Source curatorMutex(int port) {
        CuratorFramework client = curator(port);
        return name -> {
            InterProcessMutex lock = new InterProcessMutex(client, "/mutex/" + name);
            return new NamedLock(lock::acquire, lock::release);
        };
    }

    private static NamedLock.Source curatorSemaphore(int port) {
        CuratorFramework client = curator(port);
        return name -> {
            InterProcessSemaphoreMutex lock = new InterProcessSemaphoreMutex(client, "/semaphore/" + name);
            return new NamedLock(lock::acquire, lock::release);
        };
    }

    private static CuratorFramework curator(int port) {
        CuratorFramework client =
                CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new ExponentialBackoffRetry(1000, 3));
        client.start();
        return client;
    }

    private static NamedLock.Source springJdbc(int port) {
        HikariDataSource database = new HikariDataSource();
        database.setJdbcUrl(Postgresql.url(port));
        database.setUsername(Postgresql.USER);
        DefaultLockRepository repository = new DefaultLockRepository(database);
        repository.setTransactionManager(new DataSourceTransactionManager(database));
        repository.afterPropertiesSet();
        repository.afterSingletonsInstantiated();
        repository.start();
        JdbcLockRegistry registry = new JdbcLockRegistry(repository);
        return name -> NamedLock.of(registry.obtain(name));
    }
}
