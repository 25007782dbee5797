import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import type { StoredLog } from "../data/log.ts";
import { findBatchAccounts } from "./batch-accounts.ts";
import { emptyModel, foldLogs } from "./model.ts";
import { jobLog, markets, opened } from "./testing.ts";

const { token } = buildRequest();
const [owner, account, stranger] = [testAddress(0xa1), testAddress(0xa2), testAddress(0xa3)];

const deposit = (payer = owner) => jobLog("Deposited", { token, account, payer, amount: 9n }, 1);
const withdrawal = (to = owner) => jobLog("Withdrawn", { token, account, to, amount: 1n }, 3);
const job = opened(testHash(1), 2, { requester: account });
const find = (...logs: StoredLog[]) => findBatchAccounts(foldLogs(emptyModel, logs, markets), owner);

test("finds an account that a wallet funded for jobs and got the rest back from, whoever else adds to it", () => {
  assert.deepEqual(find(deposit(), job, withdrawal()), [account.toLowerCase()]);
  assert.deepEqual(find(deposit(), deposit(stranger), job, withdrawal()), [account.toLowerCase()]);
});

test("leaves out other people's accounts", () => {
  assert.deepEqual(find(deposit(), job), [], "a gift");
  assert.deepEqual(find(deposit(), withdrawal()), [], "a provider");
  assert.deepEqual(find(deposit(stranger), deposit(), job, withdrawal()), [], "a loan that was paid back");
  assert.deepEqual(find(deposit(), job, withdrawal(stranger), withdrawal()), [], "it pays others too");
});
