package io.holdfast.security;

import io.holdfast.web.AccessProperties;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * Prevents the start of a node that is reachable from the network without authentication, or whose cluster lacks a
 * shared secret.
 */
final class ExposureCheck {

    private ExposureCheck() {}

    /** @throws UnsafeSettingException whose message says which setting to change */
    static void check(Environment environment, AccessProperties access) {
        var address = environment.getProperty("server.address");
        if (access.isRequired()) {
            boolean several = environment
                            .getProperty("holdfast.cluster.members", "")
                            .contains(",")
                    || environment.getProperty("holdfast.cluster.members[1]") != null
                    || !environment.getProperty("holdfast.cluster.join", "").isEmpty();
            if (several && access.secret() == null) {
                throw new UnsafeSettingException(
                        "holdfast.security.authentication=required, and there are several nodes: set"
                                + " holdfast.security.cluster-secret or holdfast.security.cluster-secret-file to the"
                                + " same secret on all of them, for example the output of openssl rand -hex 32");
            }
            return;
        }
        if (!access.trustedNetwork() && !isLoopback(address)) {
            throw new UnsafeSettingException("server.address=" + (address == null ? "" : address)
                    + " is reachable from other hosts, and authentication is off: set"
                    + " holdfast.security.authentication=required, or server.address=127.0.0.1, or, if the network"
                    + " itself is protected, holdfast.security.trusted-network=true");
        }
    }

    private static boolean isLoopback(@Nullable String address) {
        if (address == null || address.isBlank()) {
            return false;
        }
        try {
            return InetAddress.getByName(address).isLoopbackAddress();
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
