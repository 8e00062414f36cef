package io.holdfast.cli.security;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.PrivateFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates the certificates of nodes. It writes no file until all are created, so that a failure changes nothing. */
public final class CertsCommand {

    private static final String AUTHORITY = "ca.pem";
    private static final String AUTHORITY_KEY = "ca-key.pem";
    private static final String PRIVATE_KEY = "PRIVATE KEY";

    private final Invocation invocation;
    private final Map<String, PemObject> files = new LinkedHashMap<>();
    private final List<String> report = new ArrayList<>();

    public CertsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(
            name = "certs",
            description = "create a certificate for each node, and a private certificate authority unless there is one")
    public void certs(
            @Parameters(paramLabel = "DIR", description = "the directory of the authority and the certificates")
                    String directory,
            @Parameters(
                            paramLabel = "NODE[,HOST...]",
                            arity = "1..*",
                            description =
                                    "a node with its host names and addresses, such as n1,n1.example.org,10.0.0.1")
                    List<String> nodes)
            throws IOException {
        if (directory.isEmpty()) {
            throw misused("certs: the name of the directory is empty");
        }
        try {
            var authority = authority(directory);
            for (var node : nodes) {
                issue(authority, node, directory);
            }
        } catch (GeneralSecurityException e) {
            throw failed("cannot create the certificates: " + e.getMessage());
        }
        write(directory);
        report.forEach(invocation.output()::say);
    }

    private CertificateAuthority authority(String directory) throws IOException, GeneralSecurityException {
        var certificate = directory + "/" + AUTHORITY;
        var key = directory + "/" + AUTHORITY_KEY;
        var otherwise = ", or use another directory for a new authority";
        if (exists(certificate) && exists(key)) {
            return read(certificate, key);
        }
        if (exists(certificate)) {
            throw failed(certificate + " exists without its private key: put the key at " + key + otherwise);
        }
        if (exists(key)) {
            throw failed(key + " exists without its certificate: put it at " + certificate + otherwise);
        }
        var authority = CertificateAuthority.create();
        add("ca", authority.certificate().getEncoded(), authority.key().getEncoded());
        report.add(certificate + " is the certificate authority, and " + key
                + " its private key: do not copy the key to any node");
        return authority;
    }

    private boolean exists(String file) {
        return invocation.shell().path(file).toFile().length() > 0;
    }

    private CertificateAuthority read(String certificate, String key) {
        var shell = invocation.shell();
        try (var certificates = Files.newInputStream(shell.readable(certificate));
                var keys = new PemReader(Files.newBufferedReader(shell.readable(key), ISO_8859_1))) {
            var parsed = CertificateFactory.getInstance("X.509").generateCertificate(certificates);
            for (var pem = keys.readPemObject(); pem != null; pem = keys.readPemObject()) {
                if (pem.getType().endsWith(PRIVATE_KEY)) {
                    return CertificateAuthority.of(parsed, pem);
                }
            }
            throw new IOException("it contains no key");
        } catch (IOException | GeneralSecurityException e) {
            throw failed("cannot use the authority (" + e.getMessage() + "): check that " + key + " is the key of "
                    + certificate + ", and not encrypted");
        }
    }

    private void issue(CertificateAuthority authority, String argument, String directory)
            throws IOException, GeneralSecurityException {
        var given = List.of(argument.split(","));
        var node = given.isEmpty() ? "" : given.getFirst();
        if (node.isEmpty() || node.startsWith(".")) {
            throw misused("certs: '" + node + "' is not a valid host name");
        }
        if (node.equalsIgnoreCase("ca") || node.endsWith("-key")) {
            throw misused("certs: the files of '" + node
                    + "' could replace the authority or a key; put another name first: node," + argument);
        }
        if (files.containsKey(node + ".pem")) {
            throw misused("certs: " + node + " is given twice; list all its host names in one argument");
        }
        var hosts = new ArrayList<>(List.of("localhost", "127.0.0.1"));
        hosts.addAll(given);
        var names = hosts.stream().map(CertsCommand::alternativeName).toList();
        var keys = CertificateAuthority.generateKeys();
        add(
                node,
                authority.issue(node, names, keys.getPublic()).getEncoded(),
                keys.getPrivate().getEncoded());
        var prefix = directory + "/" + node;
        var listed = hosts.stream()
                .map(host -> (isAddress(host) ? "IP:" : "DNS:") + host)
                .collect(Collectors.joining(","));
        report.add(prefix + ".pem and " + prefix + "-key.pem are for " + node + ": " + listed);
    }

    private static GeneralName alternativeName(String host) {
        if (!host.matches("[A-Za-z0-9.:-]+") || (isAddress(host) && !IPAddress.isValid(host))) {
            throw misused("certs: '" + host + "' is not a valid host name");
        }
        return new GeneralName(isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    private void add(String name, byte[] certificate, byte[] key) {
        files.put(name + "-key.pem", new PemObject(PRIVATE_KEY, key));
        files.put(name + ".pem", new PemObject("CERTIFICATE", certificate));
    }

    private void write(String directory) throws IOException {
        var target = Files.createDirectories(invocation.shell().path(directory));
        for (var name : files.keySet()) {
            var file = target.resolve(name);
            if (Files.exists(file) && !(Files.isRegularFile(file) && Files.isWritable(file))) {
                throw failed("cannot write " + directory + "/" + name + "; nothing was changed");
            }
        }
        for (var file : files.entrySet()) {
            write(target.resolve(file.getKey()), file.getValue());
        }
    }

    /** An existing file keeps its owner and permissions, on which the node that reads it depends. */
    private static void write(Path file, PemObject pem) throws IOException {
        var text = new StringWriter();
        try (var writer = new PemWriter(text)) {
            writer.writeObject(pem);
        }
        if (pem.getType().equals(PRIVATE_KEY) && !Files.exists(file)) {
            PrivateFiles.write(file, text.toString());
        } else {
            Files.writeString(file, text.toString());
        }
    }
}
