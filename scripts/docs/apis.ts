// What each route of the relay and the data provider does. Paths, schemas and errors come from the tables that the
// servers use, and the compiler demands an entry for every route.
import * as wire from "@quorate/wire/internal";
import * as z from "zod";
import { readStructComments } from "./contracts.ts";
import type { Api, Operation } from "./http.ts";
import { type JsonSchema, toJsonSchema } from "./schema.ts";

const fromWire = (schema: z.ZodType, type: string): JsonSchema => toJsonSchema(schema, ["wire", type]);
const ADDRESS = { type: "string", pattern: "^0x[0-9a-fA-F]{40}$" };
const RAW_BLOCK = "application/vnd.ipld.raw";
const CONVENTIONS = `Bodies are JSON unless a route says otherwise. Amounts are decimal strings in base units, and times
are Unix seconds. There are no API keys or cookies, and any origin may call (CORS).`;

/** Fills in what the type `Envelope` can't describe: its body is generic, and a request's fields come from its ABI. */
function describeEnvelope(): JsonSchema {
  const envelope = fromWire(wire.envelopeSchema, "Envelope");
  const bodies = fromWire(z.object(wire.bodySchemas), "EnvelopeBodies").properties ?? {};
  const comments = readStructComments("contracts/types/Job.sol", "Request");
  for (const [name, field] of Object.entries(bodies.request?.properties?.request?.properties ?? {})) {
    const comment = comments[name];
    if (comment === undefined) throw new Error(`Request.${name} has no comment in Job.sol`);
    field.description = comment;
  }
  for (const { properties = {} } of envelope.oneOf ?? []) {
    const { kind, topic } = properties;
    Object.assign(properties, { body: bodies[String(kind?.const)] });
    if (topic) topic.description += ` \`REQUESTS_TOPIC\` is \`${wire.REQUESTS_TOPIC}\`.`;
  }
  return envelope;
}

/** The relay's HTTP API. */
export function describeRelayApi(): Api {
  const schemas = {
    Envelope: describeEnvelope(),
    PostedMessage: fromWire(wire.postedMessageSchema, "PostedMessage"),
    MessagePage: fromWire(wire.messagePageSchema, "MessagePage"),
    Profile: fromWire(wire.profileSchema, "Profile"),
    Presence: fromWire(wire.presenceSchema, "Presence"),
    ProfileRecord: fromWire(wire.profileRecordSchema, "ProfileRecord"),
    ProfilePage: fromWire(wire.profilePageSchema, "ProfilePage"),
    TermsStatement: fromWire(wire.termsStatementSchema, "TermsStatement"),
    TermsPage: fromWire(wire.termsPageSchema, "TermsPage"),
    BlockState: fromWire(wire.blockStateSchema, "BlockState"),
    RelayInfo: fromWire(wire.relayInfoSchema, "RelayInfo"),
    // The client doesn't parse these replies, so they have no schema in packages/wire.
    Stored: toJsonSchema(z.object({ stored: z.boolean().describe("False if the relay already had this profile.") })),
    StoredBlock: toJsonSchema(
      z.object({
        cid: z.string().describe("The CID from the path."),
        size: z.int().describe("Size in bytes."),
        duplicate: z.boolean().describe("True if the relay already had the block."),
      }),
    ),
    Health: toJsonSchema(z.object({ ok: z.literal(true) })),
  };
  const cursor = {
    description: "The `cursor` of the previous page. Omit it to read from the beginning.",
    schema: toJsonSchema(wire.cursorSchema),
  };
  const nextPage = { after: { description: "The `next` of the previous page.", schema: ADDRESS } };
  const statuses = { 200: "already stored", 201: "stored" };
  const signedByAgent = "The provider, or an agent that its profile lists, must sign it. Upload the profile first.";
  const operations: Record<keyof typeof wire.routes, Operation<keyof typeof schemas>> = {
    postMessage: {
      summary: "Post a message",
      description: `Stores a signed message of up to ${wire.MAX_MESSAGE_BYTES} bytes in its topic until it expires. The
sender must be an externally owned account (EOA), and must sign for one of the relay's markets. Posting the same message
again is safe.`,
      body: "Envelope",
      response: "PostedMessage",
      statuses,
    },
    getMessages: {
      summary: "Read a topic's messages",
      description: `Returns up to ${wire.MAX_PAGE_MESSAGES} messages, oldest first. Verify each one yourself: a relay
isn't trusted. For example, to read the job requests on a local relay:

\`\`\`sh
curl http://127.0.0.1:7400/v1/topics/${wire.REQUESTS_TOPIC}/messages
\`\`\``,
      query: {
        after: cursor,
        waitMs: {
          description: `Long polling: how long to wait if there's no new message, from 0 (the default) to
${wire.MAX_WAIT_MS} ms.`,
          schema: { type: "integer", minimum: 0, maximum: wire.MAX_WAIT_MS, default: 0 },
        },
      },
      response: "MessagePage",
    },
    streamMessages: {
      summary: "Stream a topic's messages",
      description: `Server-sent events. Each \`message\` event has one item of a page's \`messages\` as its data, and
the cursor as its ID. A \`Last-Event-ID\` header takes precedence over \`after\`.`,
      query: { after: cursor },
      response: "text/event-stream",
    },
    getProfiles: { summary: "List providers' profiles", query: nextPage, response: "ProfilePage" },
    getProfile: {
      summary: "Get a provider's profile",
      query: {
        signer: {
          description: "`any`, without which a profile that an agent signed is refused.",
          schema: { enum: ["any"] },
        },
      },
      response: "ProfileRecord",
    },
    putProfile: {
      summary: "Publish a profile",
      description:
        "The provider in the path must sign it, or its authorized agent if it's a contract account. It replaces an older profile.",
      body: "Profile",
      response: "Stored",
      statuses,
    },
    putPresence: {
      summary: "Send a heartbeat",
      description: `Shows that the provider is online. ${signedByAgent}`,
      body: "Presence",
      response: "Stored",
    },
    getTerms: { summary: "List providers' terms", query: nextPage, response: "TermsPage" },
    putTerms: {
      summary: "Publish terms",
      description: `Announces a provider's prices and limits. ${signedByAgent}`,
      body: "TermsStatement",
      response: "Stored",
    },
    putBlock: {
      summary: "Upload a block",
      description: `The bytes must hash to the CID, and be at most 1 MiB. Uploading a block again postpones its expiry.
With the query below, a trusted sender's upload counts toward \`trustedLimits\`. An invalid one is ignored.`,
      query: {
        sender: { description: "The uploader's account, in lowercase.", schema: { type: "string" } },
        purpose: { description: "What the block is part of.", schema: { type: "string", enum: ["package", "result"] } },
        createdAt: { description: "Unix seconds, within an hour of now.", schema: { type: "integer" } },
        signature: {
          description:
            "Of an `Envelope` with the kind `PURPOSE-upload`, a zero topic, the CID's Keccak-256 as its body hash, " +
            "and an expiry 3,600 s after `createdAt`.",
          schema: { type: "string" },
        },
      },
      body: RAW_BLOCK,
      response: "StoredBlock",
      statuses,
    },
    getBlock: {
      summary: "Download a block",
      description: `Works like an IPFS trustless gateway for raw blocks. Pass \`format=raw\`, or send
\`Accept: ${RAW_BLOCK}\`.`,
      query: { format: { description: "Only `raw` is served.", schema: { type: "string", const: "raw" } } },
      response: RAW_BLOCK,
    },
    getBlockState: { summary: "Get a block's size and expiry", response: "BlockState" },
    getInfo: {
      summary: "Get the relay's markets and limits",
      query: {
        sender: { description: "Adds this account's `usage`. Zero stands for a one-time key.", schema: ADDRESS },
      },
      response: "RelayInfo",
    },
    getHealth: { summary: "Check liveness", description: "Succeeds while the process runs.", response: "Health" },
    getReady: {
      summary: "Check readiness",
      description: "Succeeds while the relay accepts writes.",
      response: "Health",
    },
    getMetrics: { summary: "Get Prometheus metrics", response: "text/plain" },
  };
  return {
    title: "Relay HTTP API",
    name: "relay-api",
    description: `A relay passes signed messages, providers' profiles and encrypted blocks between requesters and
providers.
${CONVENTIONS}`,
    links:
      "`createRelayClient` of `quorate/wire` is a typed client. To run a relay, read [its guide](../operate/servers.md#run-a-relay).",
    routes: wire.routes,
    operations,
    pathParameters: {
      topic: {
        description: `A job ID in lowercase hex, or \`${wire.REQUESTS_TOPIC}\` (\`REQUESTS_TOPIC\`) for all requests.`,
        schema: { type: "string", pattern: "^0x[0-9a-f]{64}$" },
      },
      provider: { description: "The provider's address.", schema: ADDRESS },
      cid: { description: "A CIDv1 in base32, with SHA-256 and the raw or dag-pb codec.", schema: { type: "string" } },
    },
    schemas,
    errors: wire.relayErrors,
  };
}

/** The data provider's HTTP API. */
export function describeDataProviderApi(): Api {
  const schemas = {
    DomainInfo: fromWire(wire.domainInfoSchema, "DomainInfo"),
    KeyRequest: fromWire(wire.keyRequestSchema, "KeyRequest"),
    KeyExpiry: fromWire(wire.keyExpirySchema, "KeyExpiry"),
    SignedQuestionKey: fromWire(wire.signedQuestionKeySchema, "SignedQuestionKey"),
    QuestionMessage: fromWire(wire.questionMessageSchema, "QuestionMessage"),
    SignedQuote: fromWire(wire.signedQuoteSchema, "SignedQuote"),
    SubjectMessage: fromWire(wire.subjectMessageSchema, "SubjectMessage"),
    SealedReply: fromWire(wire.sealedReplySchema, "SealedReply"),
  };
  const fromSubject = (summary: string, action: wire.SubjectAction, reply: string) =>
    ({
      summary,
      description: `The subject signs a request with the action \`${action}\`, and encrypts it to a one-time key. The
encrypted reply has
${reply}, or the reason for a refusal.`,
      body: "SubjectMessage",
      response: "SealedReply",
    }) as const;
  const operations: Record<keyof typeof wire.domainRoutes, Operation<keyof typeof schemas>> = {
    getInfo: { summary: "Get datasets and prices", response: "DomainInfo" },
    postKey: {
      summary: "Request a one-time key",
      description: "Every question, and every request of a subject, is encrypted to a new X25519 key from this route.",
      body: "KeyRequest",
      response: "SignedQuestionKey",
    },
    postKeyExpiry: {
      summary: "End a one-time key early",
      description:
        "Anyone who knows the key may shorten its life. The response is `{}`, whether or not the key exists.",
      body: "KeyExpiry",
      response: "application/json",
    },
    postQuestion: {
      summary: "Request a quote for a question",
      description: `The encrypted question includes the subject's consent. The asker then pays for the quote on chain,
where the answer arrives. A refusal that depends on a record or a subject is always \`CANNOT_ANSWER\`, so
that it doesn't reveal its reason. After \`DOMAIN_BUSY\`, send the same message again.`,
      body: "QuestionMessage",
      response: "SignedQuote",
    },
    postEnrol: fromSubject("Enroll a subject", "enrol", "the identity that they were enrolled with"),
    postRecords: fromSubject("Get a subject's records", "records", "their records with Merkle proofs"),
    postAudit: fromSubject("Get a subject's audit log", "audit", "the questions that were asked about them"),
  };
  return {
    title: "Data provider HTTP API",
    name: "data-provider-api",
    description: `A data provider quotes zero-knowledge queries, and serves subjects, the people whose records it holds.
${CONVENTIONS}`,
    links: `\`createDomainClient\` of \`quorate/wire\` is a typed client. [The query protocol](../protocol/queries.md)
explains what is encrypted and signed. To run a data provider, read [its guide](../operate/data-provider.md).`,
    routes: wire.domainRoutes,
    operations,
    pathParameters: {},
    schemas,
    errors: wire.domainErrors,
  };
}
