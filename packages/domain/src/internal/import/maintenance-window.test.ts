import assert from "node:assert/strict";
import { it } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { assertCode } from "@quorate/testkit";
import { World } from "../../testing/world.ts";
import { createMaintenanceWindow } from "./maintenance-window.ts";

it("maintenance waits for open questions and blocks new ones, until it's done or aborted", async () => {
  using world = await World.start();
  const maintenance = createMaintenanceWindow(world.domain, world.state, silentLogger);
  const countAnswered = () => world.domain.status().questions.answered;
  const { quote } = await world.quote();

  const stop = new AbortController();
  const stopped = maintenance.during(() => assert.fail(), stop.signal);
  const { message } = await world.prepare();
  await assertCode(maintenance.question(message), "DOMAIN_BUSY");
  stop.abort();
  await assert.rejects(stopped, { name: "AbortError" });
  const second = await maintenance.question(message);

  const done = maintenance.during(countAnswered, new AbortController().signal);
  for (const one of [quote, second.quote]) world.ask(one);
  await world.work();
  assert.equal(await done, 2);
});
