export { createRelayClient } from "./client/client.ts";
export type { RelayClient, RelayClientOptions } from "./client/types.ts";
export { createDomainClient, type DomainClient } from "./domain/client.ts";
export { type Envelope, type EnvelopeDraft, type EnvelopeSigner, signEnvelope } from "./envelope.ts";
export { routes } from "./routes.ts";
