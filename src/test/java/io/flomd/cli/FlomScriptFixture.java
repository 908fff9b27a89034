package io.flomd.cli;

import io.flomd.server.TestServer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A base class that gives each test a directory, a server and a {@link FlomScript}. */
abstract class FlomScriptFixture {
    @TempDir
    Path dir;

    TestServer server;
    FlomScript script;

    @BeforeEach
    void startServer() {
        server = new TestServer();
        script = new FlomScript(dir, server.address().getPort());
    }

    @AfterEach
    void stopServer() {
        server.close();
    }
}
