// Increments a fenced counter under the lock, again and again. Usage: node contender.js NAME COUNTER_URL URL...
// Each line of input is an order: "stall" waits inside the next critical section until "go", and "stop" ends the run.
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { Locks } from "./locks.js";

const [name, counter, ...urls] = process.argv.slice(2);
let order = "go";
createInterface({ input: process.stdin })
  .on("line", (line) => (order = line))
  .on("close", () => process.exit(2));

/** Loses every third response to a command, so that the client retries on another node what has been applied. */
let responses = 0;
async function lossy(request: Request): Promise<Response> {
  const response = await fetch(request);
  if (request.method === "POST" && ++responses % 3 === 0) {
    await response.arrayBuffer();
    console.log(`lost ${response.status}`);
    throw new Error("The response was lost.");
  }
  return response;
}

const locks = new Locks(urls, lossy);

async function watch(): Promise<void> {
  for await (const holder of locks.holders("counter")) {
    if (holder !== null) console.log(`saw ${holder.token}`);
  }
}

async function increment(token: bigint): Promise<void> {
  const read = await fetch(`${counter}/${token}`);
  const value = Number(await read.text());
  if (!read.ok) return;
  console.log(`renewed ${token} ${await locks.renew("counter", token)}`);
  if (order === "stall") console.log(`stalled ${token}`);
  while (order === "stall") await delay(10);
  const write = await fetch(`${counter}/${token}`, { method: "PUT", body: String(value + 1) });
  await write.arrayBuffer();
}

void watch();
for (let round = 1; order !== "stop"; round++) {
  const owner = `${name}-${round}`;
  const token = await locks.acquire("counter", owner, "PT3S");
  console.log(`acquired ${token} ${owner}`);
  if (token !== "expired") {
    await increment(token);
    console.log(`released ${token} ${await locks.release("counter", token)}`);
  }
}
process.stdout.write("", () => process.exit(0));
