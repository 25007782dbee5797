import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { OfferFault } from "@quorate/core/internal";
import { encodeErrorResult, HttpRequestError, InvalidInputRpcError, RpcRequestError } from "viem";
import { offerFaultReason } from "../../market/trust/judge-offer.ts";
import { contractErrors, tokenErrors } from "./contract-errors.ts";
import { ContractRefused, decodeContractError, offerFaultName, toContractError } from "./errors.ts";
import { queryContractErrors } from "./query-contract-errors.ts";

const errorNames = jobMarketAbi.flatMap((item) => (item.type === "error" ? [item.name as string] : []));
const queryErrorNames = queryMarketAbi.flatMap((item) => (item.type === "error" ? [item.name as string] : []));

test("the job market's error table matches its ABI", () => {
  assert.ok(errorNames.length > 20, "the ABI has errors");
  assert.deepEqual(Object.keys(contractErrors).sort(), [...errorNames].sort());
});

test("the query market's error table matches its ABI", () => {
  const own = queryErrorNames.filter((name) => !errorNames.includes(name));
  assert.ok(own.length > 20, "the ABI has errors of its own");
  assert.deepEqual(Object.keys(queryContractErrors).sort(), own.sort());
});

test("codes are well-formed, and every row has a reason and advice", () => {
  for (const [name, row] of Object.entries({ ...contractErrors, ...queryContractErrors, ...tokenErrors })) {
    assert.match(row.code, /^[A-Z][A-Z0-9_]+$/, name);
    assert.match(row.reason, /[^.]$/, `${name}: the reason is continued by the arguments`);
    assert.match(row.advice, /\.$/, name);
  }
});

test("a revert has a code, name, arguments and advice", () => {
  const error = decodeContractError(
    encodeErrorResult({
      abi: jobMarketAbi,
      errorName: "InsufficientFree",
      args: [`0x${"01".repeat(20)}`, `0x${"02".repeat(20)}`, 5n, 7n],
    }),
  );
  assert.ok(error instanceof ContractRefused);
  assert.equal(error.code, "INSUFFICIENT_FREE_BALANCE");
  assert.equal(error.errorName, "InsufficientFree");
  assert.equal(error.errorArguments.free, 5n);
  assert.equal(error.retry, true);
  assert.match(error.message, /free: 5, required: 7\)\. Deposit the difference/);
  assert.equal(error.details?.required, "7");
});

test("lists bad offers by place and fault", () => {
  const error = decodeContractError(
    encodeErrorResult({
      abi: jobMarketAbi,
      errorName: "BadOffers",
      args: [
        [
          { place: 2, fault: OfferFault.Expired },
          { place: 3, fault: OfferFault.BondExceedsFree },
        ],
      ],
    }),
  );
  assert.equal(error.code, "BAD_OFFERS");
  assert.deepEqual(error.refusedOffers, [
    { place: 2, fault: "Expired" },
    { place: 3, fault: "BondExceedsFree" },
  ]);
  assert.match(error.message, /place 2: Expired/);
});

test("every offer fault has a description", () => {
  for (const [name, fault] of Object.entries(OfferFault)) {
    assert.equal(offerFaultName(fault), name);
    assert.ok(offerFaultReason(name as keyof typeof OfferFault).length > 5);
  }
});

test("reports an unknown error by its selector", () => {
  const error = decodeContractError("0xdeadbeef");
  assert.equal(error.code, "CONTRACT_ERROR_UNKNOWN");
  assert.match(error.message, /0xdeadbeef/);
});

test("doesn't treat an unreachable RPC endpoint as a revert", () => {
  const error = toContractError(new HttpRequestError({ url: "http://127.0.0.1:1" }));
  assert.equal(error.code, "NODE_UNREACHABLE");
  assert.match(error.message, /: HTTP request failed\. Check/);
  assert.ok(!(error instanceof ContractRefused));
});

test("gives the HTTP status with which a single RPC endpoint refused", () => {
  const error = toContractError(new HttpRequestError({ url: "http://127.0.0.1:1", status: 401 }));
  assert.match(error.message, /answered with HTTP status 401\.$/);
});

test("decodes revert data that an RPC endpoint prefixes with text", () => {
  const data = encodeErrorResult({
    abi: jobMarketAbi,
    errorName: "InsufficientFree",
    args: [`0x${"01".repeat(20)}`, `0x${"02".repeat(20)}`, 5n, 7n],
  });
  const error = new RpcRequestError({
    body: {},
    url: "node",
    error: { code: -32015, message: "VM execution error.", data: `Reverted ${data}` },
  });
  assert.equal(toContractError(error).code, "INSUFFICIENT_FREE_BALANCE");
});

test("a refusal keeps the endpoint's own words, on one short and printable line", () => {
  const explain = (message: string): string => {
    const reply = new RpcRequestError({ body: {}, url: "http://127.0.0.1/key", error: { code: -32_000, message } });
    return toContractError(new InvalidInputRpcError(reply)).message;
  };

  assert.equal(
    explain("an internal call runs out of gas.\nat line 7"),
    "The RPC endpoint refused the request: an internal call runs out of gas. Try another endpoint.",
  );
  assert.match(explain(`\u001b[2J${"x".repeat(9_000)}`), /^[ -~]{300,400}$/);
  assert.match(explain(""), /Missing or invalid parameters/);
});
