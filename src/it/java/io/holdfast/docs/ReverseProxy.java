package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;

/** An nginx or an HAProxy in front of three nodes, with its configuration from docs/operate/proxies.md. */
public final class ReverseProxy implements AutoCloseable {

    private static final String NGINX_MAIN = """
        daemon off;
        master_process off;
        pid DIR/nginx.pid;
        events {}
        http {
        access_log off;
        client_body_temp_path DIR/body;
        proxy_temp_path DIR/proxy;
        fastcgi_temp_path DIR/fastcgi;
        uwsgi_temp_path DIR/uwsgi;
        scgi_temp_path DIR/scgi;
        %s
        }
        """;

    private final String program;
    private final int port = Ports.free();
    private final Process process;

    /**
     * @param program nginx or haproxy
     * @param nodePorts returns the HTTP port of a node, counted from 1
     */
    public ReverseProxy(String program, IntUnaryOperator nodePorts, Path directory) throws IOException {
        this.program = program;
        var block = Pattern.compile("(?s)```" + program + "\n(.*?)```")
                .matcher(Files.readString(Path.of("docs", "operate", "proxies.md")));
        assertThat(block.find()).isTrue();
        var text = Pattern.compile(":80(00|8[123])")
                .matcher(block.group(1))
                .replaceAll(found -> ":"
                        + (found.group(1).equals("00")
                                ? port
                                : nodePorts.applyAsInt(Integer.parseInt(found.group(1)) - 80)));
        var file = directory.resolve(program + ".conf");
        var log = directory.resolve(program + ".log");
        boolean isNginx = program.equals("nginx");
        Files.writeString(
                file, isNginx ? NGINX_MAIN.replace("DIR", directory.toString()).formatted(text) : text);
        var command = isNginx
                ? List.of(program, "-e", "stderr", "-c", file.toString())
                : List.of(program, "-db", "-f", file.toString());
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Eventually.until(() -> !process.isAlive() || isListening());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    private boolean isListening() {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    @Override
    public String toString() {
        return program;
    }
}
