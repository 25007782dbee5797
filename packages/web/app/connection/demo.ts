import { createSubject, type SubjectClient } from "@quorate/sdk/queries";
import type { SubjectKey } from "@quorate/wire/internal";
import { useMemo } from "react";
import { hexToBytes } from "viem";
import type { DemoPerson } from "../../src/config.ts";
import { subjectStore } from "../data/query-stores.ts";
import { useSession } from "./session-provider.tsx";
import { knownVerifiers } from "./verifiers.ts";

/** A fictional person, with the client that consents for them. */
export type Demo = {
  readonly person: DemoPerson;
  /** Returns their client, and enrolls them in this browser on first use. */
  readonly subject: () => Promise<SubjectClient>;
  /** Whether a question is about them. */
  readonly isAbout: (key: SubjectKey) => boolean;
};

/** The demo person of a local market; undefined elsewhere. */
export function useDemo(): Demo | undefined {
  const { network, isLocal, questions } = useSession();
  return useMemo(() => {
    const person = network.demo;
    if (!isLocal || person === undefined || questions === undefined) return;
    const { provider, providerUrl, code, name, birthDate, documentNumber } = person;
    const subject = createSubject({
      client: questions,
      secret: hexToBytes(person.secret),
      provider,
      providerUrl,
      store: subjectStore,
      verifiers: knownVerifiers(network),
    });
    return {
      person,
      isAbout: ([x, y]) => subject.publicKey[0] === x && subject.publicKey[1] === y,
      async subject() {
        if ((await subject.states()).length === 0)
          await subject.enrol({ code, papers: { name, birthDate, documentNumber } });
        return subject;
      },
    };
  }, [network, isLocal, questions]);
}
