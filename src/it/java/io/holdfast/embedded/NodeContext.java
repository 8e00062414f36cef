package io.holdfast.embedded;

import io.holdfast.HoldfastApplication;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.raft.RaftCrash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.webresources.TomcatURLStreamHandlerFactory;
import org.apache.ratis.util.ExitUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.web.context.support.StandardServletEnvironment;

/** The server's application context, separated from the tests and the other nodes in this JVM. */
final class NodeContext extends AnnotationConfigServletWebServerApplicationContext {

    private static final String TEST_CLASSES = NodeContext.class
            .getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .getPath();

    /** The results of component scans, by pattern. */
    private static final Map<String, Resource[]> CANDIDATES = new HashMap<>();

    /** Parsed class files. Spring would discard them after each start. */
    private static final Map<Resource, MetadataReader> CLASS_FILES = new ConcurrentHashMap<>() {
        @Override
        public void clear() {}
    };

    /** These would reset the logging and the reflection caches of all nodes. */
    private static final Set<String> GLOBAL_LISTENERS =
            Set.of("LoggingApplicationListener", "ClearCachesApplicationListener");

    static {
        TomcatURLStreamHandlerFactory.disable();
        ExitUtils.disableSystemExit();
    }

    private volatile boolean crashed;

    private NodeContext(NodeRuntime runtime) {
        super(new MemoizingBeanFactory());
        registerBean(NodeRuntime.class, () -> runtime);
        registerBean(LIFECYCLE_PROCESSOR_BEAN_NAME, CrashableLifecycle.class, CrashableLifecycle::new);
    }

    static NodeContext run(List<String> arguments, Map<String, String> variables, NodeRuntime runtime) {
        var environment = new StandardServletEnvironment();
        var name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, Map.copyOf(variables)));
        // The options of the tests are not settings of the node.
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);

        var application = new SpringApplication(HoldfastApplication.class);
        application.setMainApplicationClass(HoldfastApplication.class);
        application.setEnvironment(environment);
        application.setDefaultProperties(Map.of("management.metrics.use-global-registry", false));
        application.setApplicationContextFactory(_ -> new NodeContext(runtime));
        application.setRegisterShutdownHook(false);
        application.setListeners(application.getListeners().stream()
                .filter(listener ->
                        !GLOBAL_LISTENERS.contains(listener.getClass().getSimpleName()))
                .toList());
        return (NodeContext) application.run(arguments.toArray(String[]::new));
    }

    /** Offers only the server's annotated classes to component scans, and searches for them once. */
    @Override
    public Resource[] getResources(String pattern) throws IOException {
        if (!pattern.endsWith("*.class")) {
            return super.getResources(pattern);
        }
        synchronized (CANDIDATES) {
            if (!CANDIDATES.containsKey(pattern)) {
                var readers = new SimpleMetadataReaderFactory();
                var candidates = new ArrayList<Resource>();
                for (var file : super.getResources(pattern)) {
                    if (!file.getURL().getPath().startsWith(TEST_CLASSES)
                            && !readers.getMetadataReader(file)
                                    .getAnnotationMetadata()
                                    .getAnnotationTypes()
                                    .isEmpty()) {
                        candidates.add(file);
                    }
                }
                CANDIDATES.put(pattern, candidates.toArray(Resource[]::new));
            }
            return CANDIDATES.get(pattern);
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> Map<Resource, T> getResourceCache(Class<T> valueType) {
        return valueType == MetadataReader.class ? (Map<Resource, T>) CLASS_FILES : super.getResourceCache(valueType);
    }

    /** Keeps the results of reflection for the next node. */
    @Override
    protected void resetCommonCaches() {}

    /** Breaks the connections of clients and peers, and stops Raft. The context must still be closed. */
    void crash(Runnable disconnectFromPeers) {
        crashed = true;
        var connector = ((TomcatWebServer) getWebServer()).getTomcat().getConnector();
        try {
            connector.getProtocolHandler().closeServerSocketGraceful();
            connector.stop();
        } catch (LifecycleException e) {
            throw new IllegalStateException("cannot close the HTTP port", e);
        }
        RaftCrash.inject(this, disconnectFromPeers);
    }

    /** Omits the graceful steps of a shutdown after a crash. */
    private final class CrashableLifecycle extends DefaultLifecycleProcessor {

        @Override
        protected Map<String, Lifecycle> getLifecycleBeans() {
            var beans = super.getLifecycleBeans();
            if (crashed) {
                for (var step :
                        List.of("leaseRelease", "handover", "connectionDraining", "webServerGracefulShutdown")) {
                    Objects.requireNonNull(beans.remove(step), step);
                }
            }
            return beans;
        }
    }
}
