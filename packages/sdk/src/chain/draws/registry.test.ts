import assert from "node:assert/strict";
import { test } from "node:test";
import { drawRegistryArtifact } from "@quorate/abi/artifacts";
import { getCreate2Address, zeroHash } from "viem";
import { CREATE2_PROXY } from "../sending/deploy-singleton.ts";
import { REGISTRY_INIT_CODE } from "./deploy-draw-registry.ts";
import { DRAW_REGISTRY, getDrawDigest } from "./registry.ts";

test("the registry's address follows from its frozen creation code, which is what its source compiles to", () => {
  assert.equal(getCreate2Address({ from: CREATE2_PROXY, salt: zeroHash, bytecode: REGISTRY_INIT_CODE }), DRAW_REGISTRY);
  assert.equal(
    drawRegistryArtifact.bytecode,
    REGISTRY_INIT_CODE,
    "A second registry would give every name a second try. Undo the change to DrawRegistry.sol, or pin its compiler and settings.",
  );
});

test("the digest of a draw never changes, and ignores only the order of settings", () => {
  const draw = { list: "ab".repeat(32), program: "cd".repeat(32), settings: ["seats=2", "weights=tickets"] };
  const digest = getDrawDigest(draw, "drand quicknet");
  assert.equal(digest, "0x2de917493cea598d9844dac004d98f5c0e4abdf2e0bc329375a3a55d8c8edb67");
  assert.equal(getDrawDigest({ ...draw, settings: draw.settings.toReversed() }, "drand quicknet"), digest);
  assert.notEqual(getDrawDigest({ ...draw, settings: [draw.settings.join("\n")] }, "drand quicknet"), digest);
  assert.notEqual(getDrawDigest(draw, "block"), digest);
});
