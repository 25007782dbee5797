import { useQuery } from "@tanstack/react-query";

const POLL_INTERVAL_MS = 1_000;

/** Whether any tab is inside `exclusively` with this name. */
export function useIsLocked(name: string): boolean {
  const { data } = useQuery({
    queryKey: ["lock", name],
    queryFn: async () => (await navigator.locks.query()).held?.some((lock) => lock.name === `quorate/${name}`) ?? false,
    refetchInterval: POLL_INTERVAL_MS,
    networkMode: "always",
    gcTime: 0,
  });
  return data === true;
}
