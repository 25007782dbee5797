import { useQuery } from "@tanstack/react-query";
import { useSession, useTrustPolicy } from "../connection/index.ts";

const REFRESH_MS = 15_000;

/** What the checkout card will show as the example's likely price, in base units of the network's first token. */
export function useUsualCost(): bigint | undefined {
  const session = useSession();
  const { isLoaded, policy } = useTrustPolicy(session.networkKey);
  const { data } = useQuery({
    queryKey: ["usual cost", session.networkKey, policy.accept, policy.allow, policy.deny],
    enabled: isLoaded,
    refetchInterval: REFRESH_MS,
    // Loaded on demand, to keep the first screen small.
    queryFn: async ({ signal }) =>
      (await (await import("./example-price.ts")).priceExample(session, policy, signal)) ?? null,
  });
  return data ?? undefined;
}
