import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { Cookies } from "../internal/consent/cookies.ts";
import { createLinks, type Link } from "../internal/consent/links.ts";
import { createSessions } from "../internal/consent/sessions.ts";
import type { Visit } from "../internal/consent/visit.ts";
import type { StoredSubject } from "../internal/storage/subjects.ts";
import { ConsentSite } from "./consent-site.ts";

type OpenVisit = {
  readonly site: ConsentSite;
  readonly visit: Visit;
  readonly link: Link;
  /** The person whom the link names. */
  readonly subject: StoredSubject;
  /** Stores a login for the link. */
  signIn(changes?: object): void;
};

/** A browser's visit to a valid link, without HTTP. */
export async function openVisit(t: TestContext): Promise<OpenVisit> {
  const site = await ConsentSite.start(t);
  const context = site.world.domain.consent ?? assert.fail();
  const { secret } = (await site.invite()).invitation;

  const jar = new Map<string, unknown>();
  const cookies: Cookies = {
    get: (name) => jar.get(name) as never,
    set: (name, value) => jar.set(name, value),
    clear: (name) => jar.delete(name),
  };
  const sessions = createSessions(context.clock)(cookies);
  const login = { reference: "E1", issuer: "https://login.example", account: "E1" };
  return {
    site,
    visit: { ...context, login: undefined, logoutLeadsBack: true, cookies, sessions },
    link: (await createLinks(context)(secret, "test")) as Link,
    subject: context.subjects.byReference("E1") ?? assert.fail(),
    signIn: (changes) => sessions.start({ secret, login, ...changes }),
  };
}
