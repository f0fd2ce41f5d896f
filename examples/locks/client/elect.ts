// A candidate in an election. Usage: node dist/elect.js NAME URL...
import { setTimeout as delay } from "node:timers/promises";
import { Locks } from "./locks.js";

const [name, ...urls] = process.argv.slice(2);
const locks = new Locks(urls);

async function follow(): Promise<void> {
  for await (const leader of locks.holders("leader")) {
    console.log(leader === null ? "nobody leads" : `${leader.owner} leads with token ${leader.token}`);
  }
}

async function campaign(): Promise<void> {
  for (;;) {
    const token = await locks.acquire("leader", name, "PT3S");
    // Lead here, and send the token with every write.
    while (token !== "expired" && (await locks.renew("leader", token))) await delay(1000);
  }
}

await Promise.all([follow(), campaign()]);
