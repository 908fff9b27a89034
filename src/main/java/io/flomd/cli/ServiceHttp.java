package io.flomd.cli;

import io.flomd.client.ServerAddress;
import io.flomd.http.HttpCall;
import io.flomd.text.EscapedText;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sends requests to the service's HTTP API. Error messages never contain a token or password. */
record ServiceHttp(CommandSettings settings, CommandContext context) {
    static final String URL_VARIABLE = "FLOM_SHOW_URL";
    /** Environment variable with the token. Other users could read a token among the arguments. */
    static final String TOKEN_VARIABLE = "FLOM_TOKEN";

    static final String JSON = "application/json";
    static final String LOOPBACK = "127.0.0.1";
    private static final int DEFAULT_PORT = 8080;
    private static final int TIMEOUT_MILLIS = 5000;
    private static final int MAX_TEXT_BYTES = 1 << 20;

    /**
     * @param url requested URL without its query, for error messages
     * @param token token that was sent; null if there was none
     * @param tls how the certificate was checked; null for the settings of Java
     */
    record Answer(
            ServiceUrl service,
            String url,
            HttpCall.Response response,
            @Nullable String token,
            @Nullable SSLContext tls) {
        int status() {
            return response.status();
        }

        InputStream body() {
            return response.body();
        }

        /** Returns this answer, unless the service refuses the request or fails. */
        Answer requireOk() throws CommandFailure {
            if (response.isOk()) {
                return this;
            } else if (isRefused()) {
                throw refusal();
            }
            String message = EscapedText.of(response.problem().detail());
            throw CommandFailure.error("flom: " + url + " answered with HTTP status " + status()
                    + (message.isEmpty() ? "" : ": " + message));
        }

        /** Whether the service rejected a missing or wrong token. */
        boolean isRefused() {
            return status() == HttpURLConnection.HTTP_UNAUTHORIZED || status() == HttpURLConnection.HTTP_FORBIDDEN;
        }

        /** Reads a short body. */
        String text() throws CommandFailure {
            try {
                return new String(body().readNBytes(MAX_TEXT_BYTES), StandardCharsets.UTF_8).strip();
            } catch (IOException e) {
                throw unreadable(e);
            }
        }

        /** Reads the body as a listing of locks in JSON. */
        LockListing listing() throws CommandFailure {
            try {
                return LockListing.read(requireOk().body());
            } catch (IOException e) {
                throw unreadable(e);
            }
        }

        CommandFailure unreadable(IOException cause) {
            return CommandFailure.error("flom: the answer of " + url + " cannot be read: " + cause.getMessage());
        }

        CommandFailure refusal() {
            return CommandFailure.error("flom: " + url + (token == null ? " needs a token" : " does not take the token")
                    + ". Run flom on the host of the service or in its container, as root or as the user of the service,"
                    + " or set " + TOKEN_VARIABLE);
        }
    }

    /**
     * Requests the holders and waiters of a lock, and of the paths above and below it.
     *
     * @param name null for all locks
     * @param process prefix of the processes that count; empty for all
     * @param type media type of the answer
     */
    Answer locks(@Nullable String name, String process, String type) throws CommandFailure {
        String path = "/locks" + (name == null ? "" : "/" + HttpCall.encode(name));
        return ask("GET", path + (process.isEmpty() ? "" : "?process=" + HttpCall.encode(process)), type, false);
    }

    /** Like {@link #locks}, but reads the answer. The listing is empty if the resource does not exist. */
    LockListing listing(String name, String process) throws CommandFailure {
        Answer answer = locks(name, process, JSON);
        return answer.status() == HttpURLConnection.HTTP_NOT_FOUND ? new LockListing() : answer.listing();
    }

    /** Returns a message about a name without holders. People often forget the leading slash, or add one. */
    String explainUnused(String name) throws CommandFailure {
        String other = name.startsWith("/") ? name.substring(1) : "/" + name;
        boolean isOtherUsed = CommandSettings.shownName(other).equals(other)
                && locks(other, "", JSON).response().isOk();
        return "no client holds '" + EscapedText.of(name) + "'; "
                + (isOtherUsed
                        ? "did you mean '" + EscapedText.of(other) + "'? The slash is part of the name"
                        : "flom --show lists all locks");
    }

    /** Sends a request that only an operator may make. */
    Answer asOperator(String method, String path) throws CommandFailure {
        return ask(method, path, JSON, true);
    }

    /** Returns the answer of a service that accepts this user as an operator. */
    Answer operator() throws CommandFailure {
        Answer answer = asOperator("GET", "/api/v1/info");
        if (answer.token() == null) {
            throw answer.refusal();
        }
        return answer.requireOk();
    }

    /**
     * Returns a link to the console with the token after the #, because browsers do not send that part to the server.
     */
    String consoleLink() throws CommandFailure {
        Answer operator = operator();
        return operator.service() + "/#token=" + HttpCall.encode(String.valueOf(operator.token()));
    }

    /** Sends the request to the first node that accepts a connection, and never repeats it. */
    private Answer ask(String method, String path, String type, boolean asOperator) throws CommandFailure {
        String given = givenToken();
        StringBuilder unreachable = new StringBuilder();
        for (ServiceUrl service : services()) {
            String url = service + path.replaceFirst("[?].*", "");
            HttpCall call;
            String token = given;
            SSLContext tls;
            try {
                InetAddress here = given == null && asOperator ? service.ofThisHost() : null;
                token = here == null ? given : HostToken.of(here, service.port(), context);
                tls = tls(service);
                // A token of this host must not pass through a proxy.
                call = new HttpCall(method, service.resolve(path), here != null)
                        .timeout(TIMEOUT_MILLIS)
                        .tls(tls)
                        .header("Accept", type)
                        .header("Authorization", token == null ? service.basicAuthorization() : "Bearer " + token)
                        .connect();
            } catch (IOException e) {
                unreachable
                        .append(unreachable.isEmpty() ? url + " cannot be reached: " : ", nor " + url + ": ")
                        .append(ServiceUrl.reason(e));
                continue;
            }
            try {
                return new Answer(service, url, call.send(), token, tls);
            } catch (IOException e) {
                throw failure(url + " does not answer: " + ServiceUrl.reason(e));
            }
        }
        throw failure(unreachable.toString());
    }

    private @Nullable SSLContext tls(ServiceUrl service) throws CommandFailure, IOException {
        // A token of the user may be for another host, to which an address of this one can lead.
        boolean isHere = service.text().startsWith("https:") && givenToken() == null && service.ofThisHost() != null;
        return isHere ? HostTls.anyCertificate() : null;
    }

    /** Returns the possible addresses of the service, in the order in which they are tried. */
    List<ServiceUrl> services() {
        String named = settings.showUrl == null ? context.environment().get(URL_VARIABLE) : settings.showUrl;
        Set<String> urls = new LinkedHashSet<>();
        if (named != null) {
            urls.addAll(List.of(named.split(",(?=https?://)", -1)));
        } else {
            String port = new ServerStarter(settings, context).httpPort();
            if (port != null) {
                urls.add("http://" + LOOPBACK + ":" + port);
            }
            for (String host : hosts()) {
                if (ServerStarter.isOfThisHost(host)) {
                    // By default the service's HTTP listens only on loopback.
                    urls.add(atDefaultPort(LOOPBACK));
                }
                urls.add(atDefaultPort(host));
            }
        }
        return urls.stream().map(ServiceUrl::new).toList();
    }

    private List<String> hosts() {
        if (settings.unicastAddress == null) {
            return List.of(LOOPBACK);
        }
        return settings.unicastServer() instanceof ServerAddress.Cluster cluster
                ? cluster.nodes().stream().map(ServerAddress.Tcp::host).toList()
                : List.of(settings.unicastAddress);
    }

    private static String atDefaultPort(String host) {
        return "http://" + (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + DEFAULT_PORT;
    }

    private @Nullable String givenToken() throws CommandFailure {
        String token = context.environment().getOrDefault(TOKEN_VARIABLE, "");
        // A token that the shell reads from a file may begin with a byte order mark.
        token = (token.startsWith("\uFEFF") ? token.substring(1) : token).strip();
        if (token.isEmpty()) {
            return null;
        }
        if (!token.matches("[!-~]+")) {
            throw CommandFailure.error("flom: the value of " + TOKEN_VARIABLE
                    + " is no token: it has a blank, a line break or a character beyond ASCII");
        }
        return token;
    }

    private CommandFailure failure(String what) {
        return CommandFailure.error("flom: the service's HTTP view at " + what + "; --show-url, " + URL_VARIABLE
                        + " or [Monitor]/ShowUrl say where it is")
                .asNoServer(settings.status(ExitCase.NO_SERVER));
    }
}
