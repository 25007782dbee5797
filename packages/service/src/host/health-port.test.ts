import assert from "node:assert/strict";
import { test } from "node:test";
import { isLocalRequest } from "./health-port.ts";

test("private pages are for this machine, under a name that DNS can't rebind", () => {
  const isLocal = (host: string, remoteAddress = "127.0.0.1", localAddress = remoteAddress): boolean =>
    isLocalRequest({ headers: { host }, socket: { remoteAddress, localAddress } });

  assert.ok(isLocal("localhost:7601"));
  assert.ok(isLocal("[::1]:7601", "::1"));
  assert.ok(isLocal("192.0.2.1:7601", "192.0.2.1"));

  assert.ok(!isLocal("localhost:7601", "192.0.2.2", "192.0.2.1"));
  for (const host of ["rebound.example", "127.0.0.1.example", "intranet", ""]) assert.ok(!isLocal(host), host);
});
