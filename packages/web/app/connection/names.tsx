import { createDomainClient, type DomainInfo, type ProfileRecord } from "@quorate/wire/internal";
import { useQueries, useQuery } from "@tanstack/react-query";
import { BadgeCheck } from "lucide-react";
import { createContext, type ReactNode, use, useMemo } from "react";
import type { Address } from "viem";
import { shortHex } from "../lib/format.ts";
import { useMarket } from "../market/index.ts";
import { routes } from "../routes.ts";
import { CopyButton } from "../ui/index.ts";
import styles from "./names.module.css";
import { useSession } from "./session-provider.tsx";
import { verifySignedName } from "./signed-name.ts";
import { useTrustPolicy } from "./trust.ts";

const REFRESH_MS = 15_000;

/** A data provider as this browser found it. */
export type KnownDomain = {
  readonly url: string;
  /** What it says about itself; undefined while it does not answer. */
  readonly info: DomainInfo | undefined;
  /** The name in its signed profile. Undefined without a valid profile. */
  readonly signedName: string | undefined;
  readonly error: unknown;
};

/** Fetches a data provider's description, and verifies its signed name. */
async function askDomain(url: string, signal: AbortSignal): Promise<Pick<KnownDomain, "info" | "signedName">> {
  const info = await createDomainClient({ url, signal, timeoutMs: 10_000 }).info();
  return { info, signedName: await verifySignedName(info, Date.now() / 1_000) };
}

/** Profiles of providers that relays list, each verified; by lower-case address. */
export function useProfiles(): {
  readonly profiles: ReadonlyMap<string, ProfileRecord>;
  readonly isLoaded: boolean;
  readonly error: unknown;
} {
  const { relays, networkKey } = useSession();
  const query = useQuery({
    queryKey: ["profiles", networkKey],
    queryFn: ({ signal }) => relays.listProfiles({ signal }),
    refetchInterval: REFRESH_MS,
  });
  const profiles = useMemo(
    () => new Map((query.data ?? []).map((record) => [record.profile.provider.toLowerCase(), record])),
    [query.data],
  );
  return { profiles, isLoaded: query.isFetched, error: query.error };
}

/** Fetches the description and offers of each configured data provider. */
export function useDomains(): readonly KnownDomain[] {
  const { network, networkKey } = useSession();
  return useQueries({
    queries: network.domains.map((url) => ({
      queryKey: ["domain", networkKey, url],
      queryFn: ({ signal }: { signal: AbortSignal }) => askDomain(url, signal),
      refetchInterval: REFRESH_MS,
    })),
    combine: (results) =>
      results.map(({ data, error }, index) => {
        // What an info says of another chain or market is not about this one.
        const isHere =
          data?.info?.chainId === network.chainId &&
          data.info.market.toLowerCase() === network.queryMarket?.toLowerCase();
        return {
          url: network.domains[index] ?? "",
          info: isHere ? data.info : undefined,
          signedName: isHere ? data.signedName : undefined,
          error,
        };
      }),
  });
}

/** An address's name, and where that name comes from. */
export type AddressLabel = {
  readonly name: string | undefined;
  /** `signed`: the account signed a profile with this name. `claimed`: its agent says so. */
  readonly proof: "signed" | "claimed" | "own" | "known" | undefined;
  /** Whether the visitor's trust list has the address. Only that earns a check mark: anyone can sign any name. */
  readonly isTrusted?: boolean;
};

type Names = (address: Address) => AddressLabel;

const NamesContext = createContext<Names | undefined>(undefined);

/** Gathers names once for everything below: a page shows hundreds of addresses. */
export function NamesProvider({ children }: { readonly children: ReactNode }): ReactNode {
  const { account, network, networkKey } = useSession();
  const { allow } = useTrustPolicy(networkKey).policy;
  const { profiles } = useProfiles();
  const domains = useDomains();
  const names = useMemo((): Names => {
    const known = new Map<string, AddressLabel>();
    for (const { info, signedName } of domains) {
      if (info === undefined) continue;
      const label: AddressLabel =
        signedName === undefined ? { name: info.name, proof: "claimed" } : { name: signedName, proof: "signed" };
      known.set(info.provider.toLowerCase(), label);
    }
    for (const [provider, { profile }] of profiles) {
      known.set(provider, { name: profile.body.name, proof: "signed" });
    }
    for (const { address, symbol } of network.tokens)
      known.set(address.toLowerCase(), { name: symbol, proof: "known" });
    known.set(network.market.toLowerCase(), { name: "Job market", proof: "known" });
    if (network.queryMarket !== undefined)
      known.set(network.queryMarket.toLowerCase(), { name: "Question market", proof: "known" });
    if (network.jobOrders !== undefined)
      known.set(network.jobOrders.toLowerCase(), { name: "Order contract", proof: "known" });
    if (account !== undefined) known.set(account.address.toLowerCase(), { name: "You", proof: "own" });
    const trusted = new Set(allow.map(({ provider }) => provider.toLowerCase()));
    return (address) => ({
      ...(known.get(address.toLowerCase()) ?? { name: undefined, proof: undefined }),
      isTrusted: trusted.has(address.toLowerCase()),
    });
  }, [profiles, domains, account, network, allow]);
  return <NamesContext value={names}>{children}</NamesContext>;
}

/** Names of addresses on this network. */
export function useNames(): Names {
  const names = use(NamesContext);
  if (names === undefined) throw new TypeError("useNames needs a NamesProvider above");
  return names;
}

const proofWords = {
  signed: "The account gave itself this name. Nobody has checked it.",
  claimed: "Its server gives this name. Its account hasn't signed it.",
  own: "The connected account.",
  known: "From the configuration of this app.",
} as const;

/** An account by its name, or its short form. */
export function AddressName({
  address,
  isLinked = true,
}: {
  readonly address: Address;
  /** Links to the provider's page if the account has a profile. Otherwise the address is shown, for copying. */
  readonly isLinked?: boolean;
}): ReactNode {
  const { name, proof, isTrusted } = useNames()(address);
  const { model } = useMarket("model");
  const isProvider =
    proof === "signed" ||
    proof === "claimed" ||
    [...model.datasets.values()].some(({ provider }) => provider.toLowerCase() === address.toLowerCase());
  const text = name ?? shortHex(address);
  const whole = proof === undefined ? address : `${address}. ${proofWords[proof]}`;
  return (
    <span className={styles.name} title={whole}>
      {isLinked && isProvider ? <a href={routes.provider(address)}>{text}</a> : <span>{text}</span>}
      {isTrusted ? <BadgeCheck size={15} role="img" aria-label="Trusted by you" className={styles.proof} /> : undefined}
      {isLinked ? undefined : (
        <>
          {name === undefined ? undefined : <code className="soft small">{shortHex(address)}</code>}
          <CopyButton text={address} label={`Copy address ${shortHex(address)}`} />
        </>
      )}
    </span>
  );
}
