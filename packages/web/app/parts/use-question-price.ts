import type { DomainOffer } from "@quorate/wire/internal";
import { useDomains, useSession } from "../connection/index.ts";

/** The price of a question about one number at the demo person's data provider, or else at the first that offers one. */
export function useQuestionPrice(): Pick<DomainOffer, "price" | "token"> | undefined {
  const { demo } = useSession().network;
  const domains = useDomains();
  return [...domains.filter(({ url }) => url === demo?.providerUrl), ...domains]
    .flatMap(({ info }) => info?.datasets.flatMap(({ offers }) => offers) ?? [])
    .find(({ circuit }) => circuit === "sealed-answer");
}
