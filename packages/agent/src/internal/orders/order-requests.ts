import { type Address, type Hex, jobIdOf, type Request } from "@quorate/core/internal";
import { getOrder, type OrderEvent, type OrderTerms } from "@quorate/sdk/internal/orders";
import type { OrderOrigin } from "../journal/journal-entry.ts";
import type { AgentState } from "../journal/state.ts";
import type { Reason } from "../planning/judge-panel.ts";
import type { AgentPorts, OrderPorts } from "../runtime/agent-ports.ts";
import { isOrderContract } from "./order-contracts.ts";

type Announcement = {
  readonly orderId: Hex;
  readonly consumer: Address;
  readonly keeper: Address;
  readonly at: number;
};

/** Announcing only costs gas, so a keeper gets offers for a few requests of an order, which allows for restarts. */
const PER_KEEPER = { count: 3, seconds: 300 } as const;
const MAX_REMEMBERED = 2_000;

/**
 * Knows the order behind each request of `JobOrders`. All of them have the same requester, so the policy's lists and
 * limits apply to the order's consumer instead.
 */
export class OrderRequests {
  readonly #ports: Pick<AgentPorts, "provider" | "domain" | "policy">;
  readonly #orders: OrderPorts;
  /** By job ID, until their order has a job. */
  readonly #announced = new Map<Hex, Announcement>();
  /** Whether an order lists this provider. */
  readonly #isListed = new Map<Hex, boolean>();

  constructor(ports: Pick<AgentPorts, "provider" | "domain" | "policy">, orders: OrderPorts) {
    this.#ports = ports;
    this.#orders = orders;
  }

  /** @param at The timestamp of the event's block. */
  note({ eventName, args }: OrderEvent, at: number): void {
    if (eventName === "OrderPlaced") this.#noteTerms(args.orderId, args.order.terms);
    else if (eventName === "OrderOpened" || eventName === "OrderFailed") {
      for (const [jobId, { orderId }] of this.#announced) if (orderId === args.orderId) this.#announced.delete(jobId);
    } else if (eventName === "OrderAnnounced") {
      const { orderId, consumer, keeper } = args;
      let recent = 0;
      for (const [jobId, earlier] of this.#announced) {
        if (earlier.orderId !== orderId || earlier.keeper !== keeper) continue;
        if (at - earlier.at < PER_KEEPER.seconds) recent += 1;
        else this.#announced.delete(jobId);
      }
      if (recent < PER_KEEPER.count) remember(this.#announced, args.jobId, { orderId, consumer, keeper, at });
    }
  }

  /** The consumer of the order behind a request, if there is one. */
  getConsumer(request: Request): Address | undefined {
    return this.#find(request)?.consumer;
  }

  getOrigin(request: Request): OrderOrigin | undefined {
    const found = this.#find(request);
    return found && { orderId: found.orderId, consumer: found.consumer };
  }

  /** Why an order's request gets no offer, whatever its terms. Undefined for other requests. */
  async findProblem(request: Request, signal: AbortSignal): Promise<Reason | undefined> {
    if (!this.#isOrdered(request)) return undefined;
    const { client } = this.#orders;
    const jobOrders = request.requester;
    if (this.#ports.policy.requesters.deny.includes(jobOrders.toLowerCase() as Address))
      return { code: "REQUESTER_DENIED", message: `all orders are denied, because ${jobOrders} is` };
    const orderId = this.#find(request)?.orderId;
    if (orderId === undefined)
      return { code: "ORDER_REQUEST_STALE", message: "its order has a job, or its keeper has made too many requests" };
    if (!this.#isListed.has(orderId))
      this.#noteTerms(orderId, (await getOrder(client, { jobOrders, orderId, signal })).order.terms);
    if (this.#isListed.get(orderId)) return undefined;
    return { code: "ORDER_NOT_LISTED", message: `order ${orderId} doesn't list this provider` };
  }

  /**
   * The state as it counts against a request: each order's offers are one offer to its consumer, since only one of them
   * can be opened. Those for the request's own order aren't counted, so that no keeper can crowd out the next.
   */
  attributeOffers(state: AgentState, request: Request): AgentState {
    if (this.#announced.size === 0) return state;
    const counted = new Set([this.#find(request)?.orderId]);
    const jobs = new Map(state.jobs);
    for (const [jobId, { orderId, consumer }] of [...this.#announced].reverse()) {
      const job = jobs.get(jobId);
      if (job?.request === undefined || counted.has(orderId)) continue;
      counted.add(orderId);
      jobs.set(jobId, { ...job, request: { ...job.request, requester: consumer } });
    }
    return { ...state, jobs };
  }

  #isOrdered({ requester }: Request): boolean {
    return isOrderContract(this.#orders, requester);
  }

  #find(request: Request): Announcement | undefined {
    return this.#isOrdered(request) ? this.#announced.get(jobIdOf(request, this.#ports.domain)) : undefined;
  }

  #noteTerms(orderId: Hex, terms: OrderTerms): void {
    remember(this.#isListed, orderId, isListed(terms, this.#ports.provider));
  }
}

/** Whether an order's terms list a provider. */
export function isListed({ providers }: OrderTerms, provider: Address): boolean {
  return providers.some((listed) => listed.toLowerCase() === provider.toLowerCase());
}

function remember<Value>(map: Map<Hex, Value>, key: Hex, value: Value): void {
  map.set(key, value);
  if (map.size > MAX_REMEMBERED) map.delete(map.keys().next().value as Hex);
}
