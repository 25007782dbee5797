import type { ReactNode } from "react";
import { type Address, isAddressEqual } from "viem";
import { useTrust } from "../../connection/index.ts";
import { useTask } from "../../lib/use-task.ts";
import { Badge, Button, ErrorNote } from "../../ui/index.ts";

function useTrustState(provider: Address): "allowed" | "denied" | undefined {
  const { allow, deny } = useTrust().policy;
  const matches = (entry: { readonly provider: Address }): boolean => isAddressEqual(entry.provider, provider);
  if (deny.some(matches)) return "denied";
  if (allow.some(matches)) return "allowed";
  return undefined;
}

/** Says so if the visitor trusts or has blocked a provider. */
export function TrustBadge({
  provider,
  isBlockedOnly = false,
}: {
  readonly provider: Address;
  /** For places where the provider's name already has its check mark. */
  readonly isBlockedOnly?: boolean;
}): ReactNode {
  const state = useTrustState(provider);
  if (state === "denied") return <Badge tone="bad">Blocked by you</Badge>;
  return state === "allowed" && !isBlockedOnly && <Badge tone="good">Trusted by you</Badge>;
}

/** Trusts or blocks a provider, or takes it off the visitor's list. */
export function TrustButtons({ provider, name }: { readonly provider: Address; readonly name: string }): ReactNode {
  const { allow, deny, forget, isLoaded } = useTrust();
  const state = useTrustState(provider);
  const { error, run } = useTask();
  const button = (action: (provider: Address) => Promise<void>, title: string, label: string): ReactNode => (
    <Button isSmall isDisabled={!isLoaded} aria-label={label} onPress={() => void run(() => action(provider))}>
      {title}
    </Button>
  );
  return (
    <>
      {state !== "allowed" && button(allow, "Trust", `Trust ${name}`)}
      {state !== "denied" && button(deny, "Block", `Block ${name}`)}
      {state === "allowed" && button(forget, "Stop trusting", `Stop trusting ${name}`)}
      {state === "denied" && button(forget, "Unblock", `Unblock ${name}`)}
      {error ? <ErrorNote error={error} /> : undefined}
    </>
  );
}
