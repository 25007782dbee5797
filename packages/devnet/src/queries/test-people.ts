import type { Address } from "@quorate/core/internal";
import { developmentVerifiers } from "@quorate/proofs/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  getTestRecord,
  getTestSecret,
  TEST_PERSON_NAMES,
  type TestPersonName,
  testPeople,
} from "@quorate/sdk/internal/checks";
import { createSubject, memorySubjectStore } from "@quorate/sdk/internal/queries";
import type { Person } from "./people.ts";

/** The SDK's test people, as both data providers have them on file. */
export const testEmployees: ReadonlyMap<TestPersonName, Person> = new Map(
  TEST_PERSON_NAMES.map((name) => [
    name,
    { number: `T-${name}`, state: "Ohio", ...testPeople[name], ...getTestRecord(name) },
  ]),
);

/** Enrolls the test people under their public secrets. */
export async function enrollTestPeople(
  client: MarketClient,
  at: { readonly provider: Address; readonly providerUrl: string },
  codes: ReadonlyMap<Person, string>,
): Promise<void> {
  for (const [name, person] of testEmployees) {
    const secret = getTestSecret(name);
    const subject = createSubject({
      ...at,
      client,
      secret,
      store: memorySubjectStore(),
      verifiers: developmentVerifiers,
    });
    await subject.enrol({ code: codes.get(person), papers: testPeople[name] });
  }
}
