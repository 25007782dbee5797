// The health port of a process that shares its data. It's open in every role, so that monitoring sees a standby.
import type { Logger } from "@quorate/core";
import {
  createMetrics,
  type HealthOptions,
  type HealthServer,
  type HealthThread,
  type Metrics,
  startHealthThread,
} from "@quorate/service/internal";

/** Where a service serves its health, and the `info` of its `/health`. */
export type HealthAddress = Pick<HealthOptions, "host" | "port" | "info">;

/** Serves a leader's checks and metrics. Returns undefined if the port is taken, which doesn't stop a takeover. */
export type StartHealth = (options: HealthOptions) => Promise<HealthServer | undefined>;

/** Why a process in each role isn't ready. A leader is, once its service says so. */
const ROLES = {
  disconnected: "not connected to PostgreSQL",
  standby: "standing by: another process leads",
  leader: "this process leads, and is starting or stopping",
} as const;

type Role = keyof typeof ROLES;

export class RoleHealth {
  /** Set while the main thread waits for PostgreSQL. */
  readonly waiting: Int32Array = new Int32Array(new SharedArrayBuffer(4));
  readonly #cluster: string;
  readonly #logger: Logger;
  #role: Role = "disconnected";
  #thread: HealthThread | undefined;

  /** @param cluster The label that the metrics of all processes of a folder share. */
  constructor(cluster: string, logger: Logger) {
    this.#cluster = cluster;
    this.#logger = logger;
  }

  /** Opens the port, unless it's open. */
  async open(address: HealthAddress): Promise<HealthThread | undefined> {
    const logger = this.#logger;
    this.#thread ??= await startHealthThread({ ...address, logger, waiting: this.waiting }, this.#describe()).catch(
      (error: unknown) => void logger.error("health_not_served", { error }),
    );
    return this.#thread;
  }

  become(role: Role): void {
    this.#role = role;
    this.#thread?.serve(this.#describe());
  }

  readonly start: StartHealth = async (options) => {
    const thread = await this.open(options);
    if (thread === undefined) return undefined;
    // The lead may have been lost while the service started.
    if (this.#role !== "leader") return { url: thread.url, close: async () => {} };
    if (options.metrics?.gauge !== undefined) this.#addGauges({ gauge: options.metrics.gauge });
    thread.serve(options);
    return { url: thread.url, close: async () => this.become(this.#role) };
  };

  async close(): Promise<void> {
    await this.#thread?.close();
  }

  #describe(): Omit<HealthOptions, "port"> {
    const role = this.#role;
    const metrics = createMetrics();
    this.#addGauges(metrics);
    return {
      ready: { leader: () => ({ ok: false, detail: ROLES[role] }) },
      // Only a leader has to become ready, so only its checks become metrics.
      metrics: role === "leader" ? metrics : { text: metrics.text, contentType: metrics.contentType },
      logger: this.#logger,
    };
  }

  #addGauges({ gauge }: Pick<Metrics, "gauge">): void {
    const labels = { cluster: this.#cluster };
    gauge("leader", "Whether this process leads", ["cluster"]).set(labels, Number(this.#role === "leader"));
    gauge("standby", "Whether this process can take over", ["cluster"]).set(labels, Number(this.#role === "standby"));
  }
}
