import { type Address, type Clock, type Logger, untilAborted } from "@quorate/core/internal";
import type { KnownAccounts } from "@quorate/sdk/internal";
import { PROVING_JOBS } from "@quorate/sdk/internal";
import type { JobReference } from "@quorate/wire/internal";

const REFRESH_MS = 600_000;
/** An offer waits this long for news. Later offers get what comes after that. */
const MAX_WAIT_MS = 1_500;
/** Anyone can claim a track record, and each check takes RPC calls. */
const MAX_CHECKS_PER_REFRESH = 4;
/** A lagging endpoint makes a true claim fail, and a wrong result ends a proven one. */
const RECHECK_MS = 3_600_000;

/** The jobs that a provider names as its track record. */
type Claim = { readonly provider: Address; readonly references: readonly JobReference[] };

type Check = { readonly at: number; readonly claimed: string; readonly isProven: boolean };

type Ports = {
  readonly known: KnownAccounts;
  /** Those of the providers that are online, with lowercase addresses. */
  listClaims(): Promise<readonly Claim[]>;
  verify(claim: Claim): Promise<boolean>;
  readonly clock: Clock;
  readonly logger: Logger;
};

/**
 * Knows which newcomers have earned a track record. Framing a provider takes control of the panel, so they count only
 * in known requesters' jobs. It looks them up when such a job is requested, so an idle agent pays nothing for it.
 */
export class ProvenNewcomers {
  readonly #ports: Ports;
  readonly #checks = new Map<Address, Check>();
  #refreshedAt = Number.NEGATIVE_INFINITY;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** The newcomers that count as known in a requester's jobs. */
  list(requester: Address): readonly Address[] {
    if (!this.#knows(requester)) return [];
    return [...this.#checks].flatMap(([provider, { isProven }]) => (isProven ? [provider] : []));
  }

  /** Call this before an offer. It never fails. */
  async refresh(requester: Address): Promise<void> {
    const { clock, logger } = this.#ports;
    if (!this.#knows(requester) || Math.abs(clock.now() - this.#refreshedAt) < REFRESH_MS) return;
    this.#refreshedAt = clock.now();

    const checking = this.#checkClaims().catch((error: unknown) => logger.warn("newcomers_not_listed", { error }));
    await Promise.race([checking, untilAborted(AbortSignal.timeout(MAX_WAIT_MS))]);
  }

  #knows(requester: Address): boolean {
    return this.#ports.known.requesters.has(requester.toLowerCase());
  }

  async #checkClaims(): Promise<void> {
    const { known, listClaims } = this.#ports;
    const claims = (await listClaims()).filter(
      ({ provider, references }) => references.length >= PROVING_JOBS && !known.organizations.has(provider),
    );

    const claimants = new Set(claims.map(({ provider }) => provider));
    for (const provider of this.#checks.keys()) if (!claimants.has(provider)) this.#checks.delete(provider);

    const getCheckedAt = ({ provider }: Claim): number => this.#checks.get(provider)?.at ?? 0;
    const due = claims.filter((claim) => this.#isDue(claim)).sort((a, b) => getCheckedAt(a) - getCheckedAt(b));
    await Promise.all(due.slice(0, MAX_CHECKS_PER_REFRESH).map((claim) => this.#check(claim)));
  }

  #isDue({ provider, references }: Claim): boolean {
    const last = this.#checks.get(provider);
    if (last === undefined || Math.abs(this.#ports.clock.now() - last.at) >= RECHECK_MS) return true;
    return !last.isProven && last.claimed !== JSON.stringify(references);
  }

  async #check(claim: Claim): Promise<void> {
    const { verify, clock, logger } = this.#ports;
    const { provider, references } = claim;
    const at = clock.now();

    try {
      this.#checks.set(provider, { at, claimed: JSON.stringify(references), isProven: await verify(claim) });
    } catch (error) {
      logger.warn("newcomer_not_checked", { provider, error });
      // It's due again, but after the others.
      this.#checks.set(provider, { at, claimed: "", isProven: false });
    }
  }
}
