package io.holdfast.deploy;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A page object for the web console: opens pages, reads their text, and clicks controls. */
final class ConsolePage {

    /** Helper functions for test scripts: {@code send} calls the node as the console does. */
    private static final String FUNCTIONS = """
            const seen = () => document.querySelector('main')?.innerText ?? '';
            const until = async (what) => {
              for (let i = 0; i < 3000; i++) {
                const found = what();
                if (found) return found;
                await new Promise(resolve => setTimeout(resolve, 10));
              }
              throw new Error('never: ' + what + ' in ' + document.body?.innerText.slice(0, 2000));
            };
            const send = async (method, path, body) => {
              const headers = {'Content-Type': 'application/json', 'Holdfast-Routing': 'forward'};
              const answer = await fetch('../api/v1' + path, {method, headers, body: body && JSON.stringify(body)});
              const text = await answer.text();
              if (!answer.ok) throw new Error(`${method} ${path}: ${text}`);
              return text ? JSON.parse(text) : null;
            };
            const part = () => document.querySelector('dialog') ?? document;
            const labelled = label => [...part().querySelectorAll('a, button')]
              .find(one => one.textContent.replace(/\\s+/g, ' ').trim() === label);
            """;

    private final Browser browser;
    private final String origin;

    /** @param origin the address of the node */
    ConsolePage(Browser browser, String origin) {
        this.browser = browser;
        this.origin = origin;
    }

    /** Opens a page by its URL fragment, and waits until it shows all the given texts. */
    void open(String path, String... texts) {
        browser.open(origin + "/console/#/" + path);
        // The previous page, which may have the same texts, is shown until the module of the next one has loaded.
        run("""
                const {app} = await import(new URL('state.js', location.href));
                const wanted = decodeURIComponent(%s.split('?')[0]);
                await until(() => [app.place.page, ...app.place.names].join('/') === wanted
                  && (app.data !== undefined || app.error));""".formatted(json(path)));
        await(texts);
    }

    void await(String... texts) {
        run("await until(() => " + json(List.of(texts)) + ".every(text => document.body?.innerText.includes(text)));");
    }

    String text() {
        return run("return seen();").asString();
    }

    void click(String label) {
        run("(await until(() => labelled(" + json(label) + "))).click();");
    }

    void fill(String field, String text) {
        run("const field = await until(() => part().querySelector('[name=' + " + json(field)
                + " + ']')); field.focus(); field.select?.();");
        browser.type(text);
    }

    /** Runs the body of an asynchronous function in the page; see {@link #FUNCTIONS}. */
    JsonNode run(String body) {
        return browser.run(FUNCTIONS + body);
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }
}
