package io.holdfast.web.server;

import io.swagger.v3.oas.annotations.Hidden;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.resource.NoResourceFoundException;

/** Serves the command-line client of this version for download. */
@RestController
@Hidden
class CommandLineController {

    private static final String FILE = "cli/holdfast";

    @GetMapping("/" + FILE)
    ResponseEntity<byte[]> program(
            @RequestHeader(name = HttpHeaders.IF_NONE_MATCH, required = false) @Nullable String known)
            throws IOException, NoResourceFoundException {
        var program = ConsoleFiles.read(FILE, "text/plain;charset=UTF-8");
        if (program == null) {
            throw new NoResourceFoundException(HttpMethod.GET, "/" + FILE, FILE);
        }
        if (known != null && known.contains(program.tag())) {
            return ResponseEntity.status(HttpStatus.NOT_MODIFIED)
                    .eTag(program.tag())
                    .build();
        }
        return ResponseEntity.ok()
                .eTag(program.tag())
                .header(HttpHeaders.CONTENT_TYPE, program.type())
                .body(program.content());
    }
}
