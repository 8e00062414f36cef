package io.holdfast.security.apikey.web;

import org.springframework.boot.ExitCodeGenerator;

/** Thrown at startup if a setting of the admin key is invalid; the message names the remedy. */
final class KeySettingException extends IllegalArgumentException implements ExitCodeGenerator {

    private static final long serialVersionUID = 1L;
    private static final int CONFIGURATION_REFUSED = 78;

    KeySettingException(String message) {
        super(message);
    }

    @Override
    public int getExitCode() {
        return CONFIGURATION_REFUSED;
    }
}
