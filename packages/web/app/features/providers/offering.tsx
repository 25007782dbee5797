import { languages } from "@quorate/runtimes/internal";
import { listProviders } from "@quorate/sdk/internal/steps";
import type { Profile } from "@quorate/wire/internal";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { isAddressEqual } from "viem";
import { Amount, useSession } from "../../connection/index.ts";

/** The languages that a provider runs. Interpreters are WebAssembly programs, so they need that engine and enough memory. */
export function Languages({ profile }: { readonly profile: Profile }): ReactNode {
  const { relays, networkKey } = useSession();
  const { data } = useQuery({
    queryKey: ["provider terms", networkKey],
    queryFn: ({ signal }) => listProviders(relays, { signal }),
  });
  const terms = data?.find((known) => isAddressEqual(known.profile.provider, profile.provider))?.terms;
  const memory = terms?.limits.memoryBytes ?? Number.POSITIVE_INFINITY;
  const interpreted = languages.filter(({ limits }) => limits.memoryBytes <= memory).map(({ title }) => title);
  const names = profile.body.engines.flatMap(({ name }) => {
    if (name === "quickjs") return "JavaScript";
    if (name === "wasi-p1") return [...interpreted, "WebAssembly"];
    return name;
  });
  return [...new Set(names)].sort().join(", ") || "–";
}

/** A provider's starting price in each token that it takes. */
export function StartingPrices({ profile: { body } }: { readonly profile: Profile }): ReactNode {
  if (!body.prices?.length) return "–";
  return body.prices.map(({ token, from }) => (
    <div key={token}>
      <Amount value={from} token={token} />
    </div>
  ));
}
