package io.holdfast.life;

import io.holdfast.fixture.ClientSources;
import java.io.IOException;
import java.nio.file.Path;

/** Compiles the {@link Application} once, and creates its instances. */
final class ApplicationLoader {

    private final Class<? extends Application> type;

    ApplicationLoader(Path classes) throws IOException, ClassNotFoundException {
        type = ClientSources.load("io.holdfast.life.JavaApplication", classes).asSubclass(Application.class);
    }

    Application connect(Application.Connection connection, Application.Audits audits) {
        try {
            return type.getConstructor(Application.Connection.class, Application.Audits.class)
                    .newInstance(connection, audits);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
