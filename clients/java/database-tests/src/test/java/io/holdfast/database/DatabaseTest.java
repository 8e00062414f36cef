package io.holdfast.database;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.CacheSettings;
import io.holdfast.client.Content;
import io.holdfast.client.GrantLostException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ServerCluster;
import io.holdfast.spring.CurrentLock;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.web.SharedNode;
import io.holdfast.web.TemporaryDatabase;
import jakarta.persistence.EntityManager;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Runs the application in this process and in a second one, against PostgreSQL and a real node. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DatabaseTest {

    private static final Duration WAIT = Duration.ofMinutes(3);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private ServerCluster server;
    private Process second;
    private ConfigurableApplicationContext context;
    private HoldfastTemplate holdfast;
    private JdbcTemplate jdbc;
    private TransactionTemplate transactions;
    private EntityManager entities;
    private Accounts accounts;
    private long account;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        var database = new TemporaryDatabase(directory);
        resources.push(database);
        server = SharedNode.get();
        var arguments = List.of(
                "--spring.datasource.url=" + database.url(), "--holdfast.client.nodes=" + server.addresses()[0]);
        second = startSecondProcess(arguments);
        resources.push(() -> second.destroyForcibly().waitFor());
        context = SpringApplication.run(BankApplication.class, arguments.toArray(String[]::new));
        resources.push(context);
        holdfast = context.getBean(HoldfastTemplate.class);
        jdbc = context.getBean(JdbcTemplate.class);
        transactions = context.getBean(TransactionTemplate.class);
        entities = context.getBean(EntityManager.class);
        accounts = context.getBean(Accounts.class);
        createTables();
        createAccount();
        assertThat(inSecondProcess("read")).isZero();
    }

    private static Process startSecondProcess(List<String> arguments) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                "-cp",
                System.getProperty("java.class.path"),
                BankApplication.class.getName(),
                "--spring.profiles.active=second",
                "--spring.modulith.events.jdbc.schema-initialization.enabled=false"));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(new File("target/second-process.log"))
                .start();
    }

    private void createTables() throws IOException {
        jdbc.execute("CREATE TABLE account (id bigint PRIMARY KEY, cents bigint NOT NULL)");
        jdbc.execute("CREATE TABLE booking (id uuid PRIMARY KEY, account bigint, pid bigint, confirmed boolean)");
        var guide =
                Files.readString(Path.of(System.getProperty("holdfast.root"), "docs/guides/idempotent-consumer.md"));
        Pattern.compile("(?s)```sql(.*?)```").matcher(guide).results().forEach(sql -> jdbc.execute(sql.group(1)));
    }

    @BeforeEach
    void createAccount() {
        jdbc.update("INSERT INTO account VALUES (?, 0)", ++account);
    }

    @AfterAll
    void stop() {
        Assertions.assertAll(resources.stream().map(resource -> resource::close));
    }

    private long query(String sql) {
        return jdbc.queryForObject(sql, Long.class, account);
    }

    private long storedBalance() {
        return query("SELECT cents FROM account WHERE id = ?");
    }

    private List<String> receive(String name) {
        var queue = context.getBean(Holdfast.class).queue(name);
        var messages = Assertions.assertDoesNotThrow(() -> queue.receive(100, WAIT));
        queue.acknowledge(messages);
        return messages.stream().map(message -> message.body().text()).toList();
    }

    private long inSecondProcess(String command) {
        holdfast.sendNow(command, account);
        return Long.parseLong(receive("results").get(0));
    }

    private void awaitEmpty(String queue) {
        await().atMost(WAIT).pollInterval(Duration.ofMillis(250)).until(() -> {
            var stats = JsonMapper.shared().readTree(server.get("/api/v1/queues/" + queue + "/stats"));
            return Stream.of("ready", "delayed", "inFlight")
                    .allMatch(state -> stats.required(state).asInt() == 0);
        });
    }

    private void rollBack(TransactionTemplate template, Runnable work) {
        template.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private void assertBothProcessesBookAllPayments(String queue) {
        holdfast.sendAll(
                queue,
                Stream.generate(() -> Payment.ofOneCent(account)).limit(200).toList());
        awaitEmpty(queue);
        assertThat(storedBalance()).isEqualTo(200);
        assertThat(query("SELECT count(DISTINCT pid) FROM booking WHERE account = ?"))
                .isEqualTo(2);
    }

    @Test
    void lockAroundTheTransactionKeepsEveryUpdate() {
        assertBothProcessesBookAllPayments("own-transaction");
    }

    @Test
    void lockInAnOuterTransactionKeepsEveryUpdateAndEachReceiptFindsItsRow() {
        assertBothProcessesBookAllPayments("outer-transaction");
        awaitEmpty("receipts");
        assertThat(query("SELECT count(confirmed) FROM booking WHERE account = ?"))
                .isEqualTo(200);
    }

    @Test
    void lostLockRollsTheUpdateBack() {
        var name = "accounts/" + account;
        assertThatThrownBy(() -> holdfast.withLock(
                        name,
                        WAIT,
                        token -> transactions.execute(status -> {
                            entities.find(Account.class, account).cents++;
                            entities.flush();
                            server.forceRelease(name);
                            eventually(() -> !CurrentLock.get().isHeld());
                            return token;
                        })))
                .isInstanceOf(GrantLostException.class);
        assertThat(storedBalance()).isZero();
    }

    @Test
    void rollbackAndFailedCommitSendNothing() {
        rollBack(transactions, () -> holdfast.sendAfterCommit("notes", "rolled back"));
        var duplicate = new Account();
        duplicate.id = account;
        assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                    holdfast.sendAfterCommit("notes", "failed");
                    entities.persist(duplicate);
                }))
                .isInstanceOf(DataIntegrityViolationException.class);
        transactions.executeWithoutResult(status -> holdfast.sendAfterCommit("notes", "committed"));
        assertThat(receive("notes")).containsExactly("committed");
        awaitEmpty("notes");
    }

    @Test
    void rollbackToASavepointDiscardsOnlyTheLaterMessages() {
        var nested = new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource()));
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        nested.executeWithoutResult(status -> {
            rollBack(nested, () -> holdfast.sendAfterCommit("notes", "first"));
            holdfast.sendAfterCommit("notes", "second");
            rollBack(nested, () -> holdfast.sendAfterCommit("notes", "third"));
        });
        assertThat(receive("notes")).containsExactly("second");
        awaitEmpty("notes");
    }

    @Test
    void onlyCommittedValuesAreCached() {
        rollBack(transactions, () -> {
            entities.find(Account.class, account).cents = 1;
            assertThat(accounts.balance(account)).isOne();
        });
        rollBack(transactions, () -> {
            accounts.setBalance(account, 2);
            assertThat(inSecondProcess("read")).isZero();
        });
        assertThat(inSecondProcess("read")).isZero();
        accounts.setBalance(account, 3);
        assertThat(inSecondProcess("read")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entityLoadedBeforeAnEvictionIsNotCached(boolean isReadOnly) {
        var reader = new TransactionTemplate(transactions.getTransactionManager());
        reader.setReadOnly(isReadOnly);
        reader.executeWithoutResult(status -> {
            entities.find(Account.class, account);
            assertThat(inSecondProcess("increment")).isOne();
            assertThat(accounts.balance(account)).isZero();
        });
        assertThat(inSecondProcess("read")).isOne();
    }

    @Test
    void idempotentConsumerAppliesConcurrentDuplicatesOnce() {
        for (int payment = 0; payment < 3; payment++) {
            holdfast.sendAll("payments", Collections.nCopies(8, Payment.ofOneCent(account)));
        }
        awaitEmpty("payments");
        assertThat(storedBalance()).isEqualTo(3);
    }

    @Test
    void jobWhoseCommitFailsIsRepeatedAndHasNoResultUntilThen() {
        // The deferred constraint fails the commit until the account exists.
        jdbc.execute("CREATE TABLE statement (id serial, account bigint REFERENCES account INITIALLY DEFERRED)");
        var client = context.getBean(Holdfast.class);
        var results = client.cache("job-results");
        results.createIfMissing(CacheSettings.defaults().eviction(CacheSettings.Eviction.NONE));
        var queue = client.queue("statements");
        queue.update(QueueSettings.defaults().backoff(Duration.ofHours(1)).backoffMax(Duration.ofHours(1)));
        var id = queue.send(Content.json(-1));
        var key = "{statements/" + id + "}/result";

        eventually(() -> queue.peek(id).orElseThrow().state().equals("delayed"));
        assertThat(queue.peek(id).orElseThrow().failure()).containsIgnoringCase("commit");
        assertThat(results.get(key)).isEmpty();

        jdbc.update("INSERT INTO account VALUES (-1, 0)");
        queue.deliverNow(id);
        eventually(() -> results.get(key).isPresent());
        // The failed transaction has used the number 1.
        assertThat(jdbc.queryForList("SELECT id FROM statement", Integer.class)).containsExactly(2);
        assertThat(results.get(key).orElseThrow().value().text()).isEqualTo("{\"value\":2}");
        awaitEmpty("statements");
    }

    /** Runs last, because it ends the second process. */
    @Test
    @Order(Integer.MAX_VALUE)
    void outboxSendsCommittedPaymentsDespiteACrash() throws InterruptedException {
        holdfast.send("crash", Payment.ofOneCent(account));
        assertThat(second.waitFor()).isEqualTo(RemoteCommands.CRASH_EXIT_CODE);
        // The state after a further crash during a retry.
        jdbc.update("UPDATE event_publication SET status = 'RESUBMITTED', last_resubmission_date = now()");
        var outbox = context.getBean(Outbox.class);
        rollBack(transactions, () -> outbox.pay(0, new Payment(UUID.randomUUID(), account, 10)));
        outbox.pay(0, new Payment(UUID.randomUUID(), account, 100));

        eventually(() -> jdbc.queryForList("SELECT id FROM event_publication").isEmpty());
        awaitEmpty("payments");
        assertThat(storedBalance()).isEqualTo(101);
    }
}
