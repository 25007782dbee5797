import { type GetQuarantineReturnType, getQuarantine } from "@quorate/sdk/internal/actions";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import type { Address } from "viem";
import { useSession } from "../connection/index.ts";
import { useMarket } from "../market/index.ts";
import { useStanding } from "./provider-record.tsx";

/** A provider's bonds that are on hold, by the number of their probation. */
export function useHeldBonds(
  provider: Address,
  token: Address,
): UseQueryResult<readonly (GetQuarantineReturnType & { readonly number: number })[]> {
  const { jobs, networkKey } = useSession();
  const { movements } = useMarket("model").model;
  const { data: standing } = useStanding(provider);
  const changes = movements.filter(({ kind }) => kind !== "deposited" && kind !== "withdrawn").length;
  return useQuery({
    queryKey: ["quarantine", networkKey, provider, token, standing?.probation, standing?.onProbation, changes],
    enabled: standing !== undefined,
    queryFn: async () => {
      const numbers = Array.from({ length: standing?.probation ?? 0 }, (_, index) => index + 1);
      const read = async (number: number) => ({ number, ...(await getQuarantine(jobs, { provider, token, number })) });
      return (await Promise.all(numbers.map(read))).filter(({ amount }) => amount > 0n);
    },
  });
}
