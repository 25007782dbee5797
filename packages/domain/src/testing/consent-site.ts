import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import type { TestContext } from "node:test";
import { FatalError, type Logger, RetryableError, silentLogger } from "@quorate/core/internal";
import {
  generateAnswerKey,
  generateNonce,
  type IdentityDocument,
  keyHashOf,
  personOf,
  type Statement,
} from "@quorate/proofs/internal";
import { type Invitation, type Reply, sealNamedIdentity } from "@quorate/sdk/internal/checks";
import type { ConsentFile } from "@quorate/sdk/internal/queries";
import { testHash } from "@quorate/testkit";
import { handoverSecret, type SignedQuote, sealQuestion } from "@quorate/wire/internal";
import express, { type RequestHandler } from "express";
import { sendAgreements } from "../internal/consent/decide.ts";
import type { Mailbox } from "../internal/consent/mailbox.ts";
import { createConsentPage } from "../internal/consent/page.ts";
import { applyRegistration } from "../internal/operations.ts";
import { createDomainApp, listen } from "../internal/serving/http.ts";
import { FormBrowser } from "./form-browser.ts";
import { asker, papers, payroll, verifier, World } from "./world.ts";

/** A check from the asker's side. */
type Check = {
  readonly url: string;
  readonly invitation: Invitation;
  readonly replies: Reply[];
  /** Asks for a quote with the first reply. */
  quote(): Promise<SignedQuote>;
};

/** A {@link World} with its consent page behind a path prefix, and relays in memory. */
export class ConsentSite {
  world!: World;
  hasRelays = true;
  /** What the page knows about the issuer's logout. */
  readonly logout: { leadsBack: boolean } = { leadsBack: true };
  readonly checks: Map<string, Check> = new Map();
  #url = "";

  static async start(
    t: TestContext,
    settings: Record<string, unknown> = {},
    logger: Logger = silentLogger,
  ): Promise<ConsentSite> {
    const site = new ConsentSite();
    const world = await World.start({ config: settings, logger, mailbox: site.#createMailbox() });
    const config = { ...world.config(), listen: { host: "127.0.0.1", port: 0 } };
    const unused = (): never => assert.fail();
    const ports = {
      config,
      info: unused,
      key: unused,
      expireKey: unused,
      question: unused,
      subject: unused,
      logger: silentLogger,
    };

    // Tests restart the agent, and each one has its own page.
    const pages = new Map<object, RequestHandler>();
    const consentPage: RequestHandler = (...call) => {
      const page = pages.get(world.domain) ?? createConsentPage(world.domain.consent ?? unused(), site.logout);
      pages.set(world.domain, page);
      return page(...call);
    };
    const app = createDomainApp({ ...ports, consentPage });
    const server = await listen(express().use("/payroll", app), config);
    t.after(() => server.close().finally(() => world[Symbol.dispose]()));

    site.world = world;
    site.#url = `${server.url}/payroll`;
    return site;
  }

  async invite(changes: { named?: IdentityDocument; statement?: Statement; askerName?: string } = {}): Promise<Check> {
    const { world } = this;
    const { named = papers, statement = world.atLeast("50000"), askerName } = changes;
    const context = world.contextOf(asker.address);
    const questionKey = await world.domain.key(context, "test");
    const k = generateAnswerKey();
    const fixed = { verifier, statement, nonce: generateNonce(), subjectNonce: 1n };
    const blank = { version: 1, root: 0n, subjectKey: [0n, 0n], person: 1n, definition: payroll } as const;
    const request = {
      ...context,
      ...fixed,
      ...blank,
      askerName,
      questionKey,
      keyHash: keyHashOf(k),
      providerUrl: this.#url,
    };

    const secret = handoverSecret(randomBytes(16));
    const bare = { secret, request, papers: "", replyKey: testHash(1), deadline: world.now() + 3_600 };
    const replies: Reply[] = [];
    const quote = async (): Promise<SignedQuote> => {
      const { root, subjectKey, consent: file } = replies[0] as Exclude<Reply, "declined">;
      const { encryptionKey } = questionKey.key;
      const content = {
        ...fixed,
        root,
        subjectKey,
        k,
        person: personOf(papers),
        consent: (file as ConsentFile).consent,
      };
      const sealed = await sealQuestion(content, encryptionKey, context);
      return await world.domain.question(await world.sign({ encryptionKey, sealed }));
    };

    const invitation = { ...bare, identity: await sealNamedIdentity(named, bare) };
    const check = { url: `${this.#url}/consent/${secret}`, invitation, replies, quote };
    this.checks.set(secret, check);
    return check;
  }

  createCode(reference = "E1"): string {
    return applyRegistration(this.world.state, { reference, codeLifeS: 40 * 365 * 86_400 }).code;
  }

  /** Enters a code in a new browser. */
  async signIn({ url }: Check, code: string = this.createCode()): Promise<FormBrowser> {
    const browser = new FormBrowser();
    await browser.open(url);
    await browser.submit({ action: "code", code });
    return browser;
  }

  /** Publishes a root if one is due, and sends the consents. */
  async deliver(): Promise<void> {
    this.world.domain.publishDue();
    this.world.settle();
    await sendAgreements(this.world.domain.consent ?? assert.fail());
  }

  #createMailbox(): Mailbox {
    const find = (secret: string): Check => {
      if (!this.hasRelays) throw new RetryableError("RELAYS_UNREACHABLE", "No relay answers.");
      const check = this.checks.get(secret);
      if (check === undefined) throw new FatalError("HANDOVER_NOT_FOUND", "The link is unknown.");
      return check;
    };
    return {
      listRelays: () => [],
      fetch: async (secret) => find(secret).invitation,
      send: async ({ secret }, reply) => void find(secret).replies.push(reply),
    };
  }
}
