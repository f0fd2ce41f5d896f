// Adds retries to the generated client. Each command keeps its idempotency key on whichever node it is sent to.
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import createClient, { type Client } from "openapi-fetch";
import type { components, paths } from "./api.js";

export type Lease = components["schemas"]["Lease"];

const WAIT_SECONDS = 10;
const TIMEOUT_SECONDS = 4;

export class Locks {
  private readonly nodes: Client<paths>[];
  private turn = 0;

  constructor(urls: string[], send: (request: Request) => Promise<Response> = fetch) {
    const headers = { "Request-Timeout": String(TIMEOUT_SECONDS) };
    this.nodes = urls.map((baseUrl) => createClient<paths>({ baseUrl, headers, fetch: send }));
  }

  /** Waits for the lock, and returns its fencing token. `ttl` is a duration such as PT10S. */
  async acquire(lock: string, owner: string, ttl: string): Promise<bigint | "expired"> {
    const params = { header: newKey(), query: { wait: WAIT_SECONDS } };
    // A wait that ends first gets 504. The retry has the same key, so it keeps the place in the line.
    const { data, error } = await this.retry((node, signal) =>
      node.POST("/acquire", { params, body: { lock, owner, ttl }, signal }),
    );
    if (data === undefined) throw new Error(error.detail);
    return data.status === "HELD" ? BigInt(data.token) : "expired";
  }

  /** Returns false if the lease has ended. */
  renew(lock: string, token: bigint): Promise<boolean> {
    return this.change("/renew", lock, token);
  }

  /** Returns false if the lease had ended already. */
  release(lock: string, token: bigint): Promise<boolean> {
    return this.change("/release", lock, token);
  }

  /** Yields the current holder, and then each later one that is seen. */
  async *holders(lock: string): AsyncGenerator<Lease | null> {
    let etag: string | undefined;
    for (;;) {
      const params = { query: { lock, wait: WAIT_SECONDS }, header: { "If-None-Match": etag } };
      const { data, error, response } = await this.retry((node, signal) => node.GET("/holder", { params, signal }));
      if (response.status === 304) continue;
      if (error !== undefined) throw new Error(error.detail);
      etag = response.headers.get("ETag") ?? undefined;
      yield data ?? null;
    }
  }

  private async change(path: "/renew" | "/release", lock: string, token: bigint): Promise<boolean> {
    // A token is a log index, so it stays far below 2^53.
    const request = { params: { header: newKey() }, body: { lock, token: Number(token) } };
    const { error } = await this.retry((node, signal) => node.POST(path, { ...request, signal }));
    if (error !== undefined && !("rejection" in error)) throw new Error(error.detail);
    return error === undefined;
  }

  /** Tries the nodes in turn, until one gives a definite response. */
  private async retry<T extends { response: Response }>(
    call: (node: Client<paths>, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    for (;;) {
      const node = this.nodes[this.turn++ % this.nodes.length];
      const signal = AbortSignal.timeout((WAIT_SECONDS + TIMEOUT_SECONDS + 1) * 1000);
      const result = await call(node, signal).catch(() => undefined);
      if (result !== undefined && result.response.status !== 503 && result.response.status !== 504) return result;
      await delay(Math.random() * 100);
    }
  }
}

function newKey(): { "Idempotency-Key": string } {
  return { "Idempotency-Key": randomUUID() };
}
