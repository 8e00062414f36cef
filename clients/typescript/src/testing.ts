/// <reference lib="esnext.disposable" preserve="true" />

import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Duration, known, millis } from "./values.js";
import { abortable, atMost, Scope } from "./waiting.js";

/** Shortens the start. */
const JVM_OPTIONS = ["-XX:TieredStopAtLevel=1"];
const STOP_MILLIS = 30_000;
const LOG_CHARACTERS_MAX = 8000;

export interface DisposableNodeOptions {
  /** The path of the server's jar. The default is `HOLDFAST_JAR`. */
  jar?: string | undefined;
  /** The `java` program. The default is that in `HOLDFAST_JAVA_HOME`, in `JAVA_HOME` or on the `PATH`. */
  java?: string | undefined;
  /** Properties of the server, such as `{ "holdfast.queue.body-max": "1MB" }`. */
  properties?: Readonly<Record<string, string | number | boolean>>;
  /** How long the start may take. The default is 5 minutes. */
  timeout?: Duration;
}

/** A single node on free loopback ports, with its data in a temporary directory. */
export interface DisposableNode extends AsyncDisposable {
  readonly url: string;
  /** Stops the node, which deletes its data. That also happens when this process ends. */
  close(): Promise<void>;
}

/** Starts a node for tests, and resolves when it is ready. */
export async function startDisposableNode(options: DisposableNodeOptions = {}): Promise<DisposableNode> {
  known(options, "jar", "java", "properties", "timeout");
  const { jar = process.env.HOLDFAST_JAR, java = defaultJava(), properties = {}, timeout = "5m" } = options;
  if (!jar) throw new TypeError("pass jar, the path of holdfast.jar, or set HOLDFAST_JAR");
  const limit = millis("timeout", timeout);
  const settings = Object.entries(properties).map(([name, value]) => `--${name}=${value}`);
  const child = spawn(java, [...JVM_OPTIONS, "-jar", jar, "disposable", ...settings], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    log = (log + text).slice(-LOG_CHARACTERS_MAX);
  });
  const ended = new Promise<Error>((resolve) => {
    child.on("error", resolve).on("close", (code, signal) => resolve(new Error(`it exited with ${code ?? signal}`)));
  });
  const ready = new Promise<string>((resolve, reject) => {
    // The JVM writes its own warnings to the standard output.
    createInterface(child.stdout).on("line", (line) => /^https?:\/\//.test(line) && resolve(line));
    void ended.then(reject);
  });
  const close = async () => {
    for (const signal of ["SIGTERM", "SIGKILL"] as const) {
      if (child.pid) child.kill(signal);
      await atMost(STOP_MILLIS, ended);
    }
  };
  const scope = new Scope(limit);
  try {
    const url = await abortable(ready, scope.signal);
    for (const handle of [child, child.stdout as Socket, child.stderr as Socket]) handle.unref();
    return { url, close, [Symbol.asyncDispose]: close };
  } catch (cause) {
    await close();
    const remedy = "it needs the server's jar, and Java 25 or later in the option java or HOLDFAST_JAVA_HOME";
    throw new Error(`the node did not start (${(cause as Error).message}); ${remedy}\n${log}`, { cause });
  } finally {
    scope.dispose();
  }
}

function defaultJava(): string {
  const home = process.env.HOLDFAST_JAVA_HOME || process.env.JAVA_HOME;
  return home ? join(home, "bin", "java") : "java";
}
