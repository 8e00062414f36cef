package io.holdfast.database;

import io.holdfast.client.Content;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Holdfast;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.SharedCache;
import io.holdfast.spring.QueueListener;
import java.util.Map;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** The example of a job's result in docs/reference/spring-transactions.md. */
@Component
class StatementListener {

    private final SharedCache results;
    private final Statements statements;

    StatementListener(Holdfast holdfast, Statements statements) {
        this.results = holdfast.cache("job-results");
        this.statements = statements;
    }

    @QueueListener("statements")
    void handle(Long account, ReceivedMessage message) {
        String key = "{statements/" + message.id() + "}/result";
        if (results.get(key).isEmpty()) {
            long statement = statements.create(account); // a @Transactional method of another bean
            results.putIfAbsent(key, Content.json(Map.of("value", statement)), EntryOptions.defaults());
        }
    }

    @Component
    static class Statements {

        private final JdbcTemplate jdbc;

        Statements(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public long create(long account) {
            return jdbc.queryForObject("INSERT INTO statement (account) VALUES (?) RETURNING id", Long.class, account);
        }
    }
}
