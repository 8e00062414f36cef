package io.holdfast.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A headless Chromium, driven over the DevTools protocol. Records all requested URLs and all errors. */
final class Browser implements AutoCloseable {

    /** A non-character key. */
    enum Key {
        Tab(9, ""),
        Enter(13, "\r"),
        Escape(27, "");

        private final int code;
        private final String text;

        Key(int code, String text) {
            this.code = code;
            this.text = text;
        }
    }

    private static final Pattern LISTENING = Pattern.compile("DevTools listening on ws://([^/]+)/.*");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private final Process process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
    private final List<String> requested = new CopyOnWriteArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AtomicInteger ids = new AtomicInteger();
    private final WebSocket page;

    private Browser(Process process, String address) {
        this.process = process;
        var devTools = new Http(URI.create("http://" + address).getPort());
        // The browser listens before it has opened its first page.
        Eventually.until(() -> pageUrl(devTools).isPresent(), "the browser has no page");
        var url = pageUrl(devTools).orElseThrow();
        page = client.newWebSocketBuilder()
                .buildAsync(URI.create(url), new Listening())
                .join();
        call("Network.enable", Map.of());
        call("Page.enable", Map.of());
        call("Runtime.enable", Map.of());
        call("Log.enable", Map.of());
    }

    private static Optional<String> pageUrl(Http devTools) {
        return devTools.get("/json/list")
                .json()
                .valueStream()
                .filter(target -> target.path("type").asString().equals("page"))
                .map(target -> target.path("webSocketDebuggerUrl").asString())
                .findFirst();
    }

    /** The path of an installed browser, if any. */
    static Optional<Path> installed() {
        return Stream.of(System.getenv("PATH").split(java.io.File.pathSeparator))
                .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Skips the test if no browser is installed; with {@code -Dholdfast.browser=required}, fails instead. */
    static Browser startIfInstalled(Path profile) throws Exception {
        boolean required = "required".equals(System.getProperty("holdfast.browser"));
        assumeTrue(required || installed().isPresent(), "no Chromium is installed");
        return start(installed().orElseThrow(), profile);
    }

    /** @param profile an empty directory for the browser profile */
    static Browser start(Path program, Path profile) throws Exception {
        var process = new ProcessBuilder(
                        program.toString(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-dev-shm-usage",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .start();
        try {
            return new Browser(process, address(process));
        } catch (Exception | AssertionError e) {
            process.destroyForcibly();
            throw e;
        }
    }

    private static String address(Process process) {
        var found = new CompletableFuture<String>();
        Thread.ofVirtual().start(() -> {
            var said = new StringBuilder();
            try (var lines =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                    said.append(line).append('\n');
                    var match = LISTENING.matcher(line);
                    if (match.matches()) {
                        found.complete(match.group(1));
                    }
                }
                found.completeExceptionally(new AssertionError("the browser ended: " + said));
            } catch (IOException e) {
                found.completeExceptionally(new UncheckedIOException(e));
            }
        });
        return found.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    void open(String url) {
        call("Page.navigate", Map.of("url", url));
    }

    /** Runs the body of an async function in the page, and returns its result. */
    JsonNode run(String body) {
        var answer = call(
                "Runtime.evaluate",
                Map.of("expression", "(async () => {" + body + "})()", "awaitPromise", true, "returnByValue", true));
        var failure = answer.at("/exceptionDetails");
        if (!failure.isMissingNode()) {
            throw new AssertionError("the page failed: " + failure);
        }
        return answer.at("/result/value");
    }

    /** All URLs that the page has requested. */
    List<String> requested() {
        return List.copyOf(requested);
    }

    /** The errors in the browser console: script errors, failed requests, and security policy violations. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** Leaves the current page, which would otherwise keep polling, and clears the recorded URLs and errors. */
    void reset() {
        open("about:blank");
        Eventually.until(() -> run("return location.href;").asString("").equals("about:blank"));
        requested.clear();
        errors.clear();
    }

    /** @param colours the system colour scheme to emulate: light or dark */
    void show(int width, int height, String colours) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        var scheme = Map.of("name", "prefers-color-scheme", "value", colours);
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
    }

    void press(Key key) {
        var event = Map.<String, Object>of("key", key.name(), "code", key.name(), "windowsVirtualKeyCode", key.code);
        var down = new HashMap<>(event);
        down.put("type", key.text.isEmpty() ? "rawKeyDown" : "keyDown");
        down.put("text", key.text);
        call("Input.dispatchKeyEvent", down);
        var up = new HashMap<>(event);
        up.put("type", "keyUp");
        call("Input.dispatchKeyEvent", up);
    }

    /** Types into the field that has the focus. */
    void type(String text) {
        call("Input.insertText", Map.of("text", text));
    }

    /** The page's heap usage in bytes, after garbage collection. */
    long usedMemory() {
        call("HeapProfiler.collectGarbage", Map.of());
        return call("Runtime.getHeapUsage", Map.of()).path("usedSize").asLong();
    }

    private JsonNode call(String method, Map<String, Object> parameters) {
        int id = ids.incrementAndGet();
        var answer = new CompletableFuture<JsonNode>();
        answers.put(id, answer);
        page.sendText(
                        JsonMapper.shared()
                                .writeValueAsString(Map.of("id", id, "method", method, "params", parameters)),
                        true)
                .join();
        return answer.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private final class Listening implements WebSocket.Listener {

        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            text.append(data);
            if (last) {
                hear(JsonMapper.shared().readTree(text.toString()));
                text.setLength(0);
            }
            socket.request(1);
            return null;
        }
    }

    private void hear(JsonNode message) {
        var parameters = message.path("params");
        switch (message.path("method").asString("")) {
            case "Network.requestWillBeSent" ->
                requested.add(parameters.at("/request/url").asString());
            case "Runtime.exceptionThrown" -> errors.add(parameters.toString());
            case "Log.entryAdded" -> addError(parameters.path("entry"), "level");
            case "Runtime.consoleAPICalled" -> addError(parameters, "type");
            default -> {
                // other events are ignored
            }
        }
        var waiting = answers.remove(message.path("id").asInt(0));
        if (waiting != null) {
            waiting.complete(message.path("result"));
        }
    }

    private void addError(JsonNode entry, String severity) {
        if (entry.path(severity).asString("").equals("error")) {
            errors.add(entry.toString());
        }
    }

    @Override
    public void close() {
        page.abort();
        client.shutdownNow();
        var all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(one -> one.onExit().join()); // the processes write to the profile until they exit
    }
}
