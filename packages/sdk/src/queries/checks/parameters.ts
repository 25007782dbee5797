// What the real calls and the mock have in common.
import {
  addressSetting,
  type Clock,
  canonicalJson,
  checkBirthDate,
  FatalError,
  hashSetting,
  systemClock,
  urlSetting,
} from "@quorate/core/internal";
import { checkReturnAddress } from "@quorate/receipt-check/internal/links";
import { personOf } from "@quorate/receipt-check/internal/questions";
import { type Hex, sha256, stringToBytes } from "viem";
import * as z from "zod";
import { checkSchema, type Shape } from "../../common/check-schema.ts";
import { TEST_PERSON_NAMES } from "./test-people.ts";
import type { FinishCheckOptions, StartCheckParameters } from "./types.ts";

const startSchema = z.strictObject({
  statement: z.looseObject({}),
  identityDocument: z.looseObject({}, "expected the name, birthDate and documentNumber of the person's ID"),
  providerUrl: urlSetting.optional(),
  maxPrice: z.union([z.string(), z.bigint(), z.null()], 'expected the most that you pay, such as "5"'),
  returnUrl: z.string().optional(),
  askerName: z
    .string()
    .regex(/^\P{C}{1,200}$/u, "expected 1 to 200 printable characters")
    .optional(),
  id: z.string().min(1).max(200).optional(),
  expiresInS: z.int().min(60).optional(),
  dataset: hashSetting.optional(),
  token: addressSetting.optional(),
  answerAs: z.enum(TEST_PERSON_NAMES).optional(),
} satisfies Shape<StartCheckParameters>);
const callSchema = z.strictObject({ signal: z.instanceof(AbortSignal).optional() });
const finishSchema = callSchema.extend({ wait: z.boolean().optional() } satisfies Shape<
  Omit<FinishCheckOptions, "signal">
>);

/**
 * Validates the arguments of `startCheck`.
 *
 * @throws FatalError `INVALID_OPTIONS`, `PAPERS_INVALID`, `RETURN_ADDRESS_INVALID`
 */
export function validateStart(parameters: StartCheckParameters, options: object, clock: Clock = systemClock): void {
  checkSchema("startCheck", startSchema, parameters, { second: callSchema });
  checkSchema("startCheck", callSchema, options, { first: startSchema });

  const { identityDocument, returnUrl, askerName } = parameters;
  personOf(identityDocument);
  checkBirthDate(identityDocument.birthDate, clock.now());
  if (returnUrl !== undefined) checkReturnAddress(returnUrl, askerName);
}

/**
 * Validates the options of `finishCheck`.
 *
 * @throws FatalError `INVALID_OPTIONS`
 */
export function validateFinish(options: FinishCheckOptions): void {
  checkSchema("finishCheck", finishSchema, options);
}

/**
 * Validates the arguments of `cancelCheck` or `eraseCheck`.
 *
 * @throws FatalError `INVALID_OPTIONS`
 */
export function validateEnd(call: string, id: string, options: object): void {
  checkSchema(call, callSchema.extend({ id: z.string() }), { ...options, id });
}

/**
 * Validates the options of `finishChecks`.
 *
 * @throws FatalError `INVALID_OPTIONS`
 */
export function validateFinishAll(options: object): void {
  checkSchema(
    "finishChecks",
    finishSchema.extend({ onResult: z.function(), onError: z.function().optional() }),
    options,
  );
}

/** Hashes what must not change under one ID. The deadline is left out, because a retry may count it down. */
export function hashParameters(parameters: StartCheckParameters): Hex {
  const { statement, identityDocument, providerUrl, dataset, token, maxPrice, returnUrl, askerName } = parameters;
  const limit = typeof maxPrice === "bigint" ? { baseUnits: maxPrice } : maxPrice;
  const fixed = {
    statement,
    person: personOf(identityDocument),
    providerUrl,
    dataset,
    token,
    limit,
    returnUrl,
    askerName,
  };
  const isNumber = (value: unknown): boolean => typeof value === "bigint" || typeof value === "number";
  const text = JSON.stringify(fixed, (_, value) => (isNumber(value) ? `${value}` : value));
  return sha256(stringToBytes(canonicalJson(JSON.parse(text))));
}

/** The error for an ID that another check has. */
export function checkChanged(id: string): FatalError {
  return new FatalError(
    "CHECK_CHANGED",
    `Check "${id}" exists with another person, statement or terms. This call changed nothing. Use a new ID.`,
  );
}

/** The error for an ID that no check has. */
export function checkUnknown(): FatalError {
  return new FatalError(
    "CHECK_UNKNOWN",
    "No check has this ID, or it was erased. Use the account and the folder or store that started it.",
  );
}

/** The error for a check that can't be canceled. */
export function checkAlreadyPaid(id: string): FatalError {
  return new FatalError(
    "CHECK_ALREADY_PAID",
    `Check "${id}" is paid for, or its payment is under way. Once it's finished, with an answer or a refund, you can erase it.`,
  );
}
