// The type checker runs these cases.
import { test } from "node:test";
import type { Connection } from "./connect.ts";

test("a ready program's settings and result are typed by its name", () => {
  void (async (quorate: Connection, anyName: string) => {
    const job = { data: "list.csv", maxPrice: "1" };

    const { result } = await quorate.runJob({ ...job, program: "draw", settings: { winners: 3 } });
    result.winners[0]?.name satisfies string | undefined;
    // @ts-expect-error: that's an election's
    result.elected;

    await quorate.runJob({ ...job, program: "stv@1.1", settings: { seats: "2" } });
    await quorate.runJob({ ...job, program: anyName, settings: { anything: "2" } });
    await quorate.runJob({ ...job, program: "main.py" });

    // @ts-expect-error: a misspelled setting
    await quorate.runJob({ ...job, program: "draw", settings: { winers: 3 } });
    // @ts-expect-error: another version's setting
    await quorate.estimateJob({ ...job, program: "draw@1.0", settings: { twice: "add" } });
    // @ts-expect-error: a misspelled program
    await quorate.startJob({ ...job, id: "may", program: "drwa", settings: { winners: 3 } });
    // @ts-expect-error: a link's settings are typed too
    await quorate.announceLink({ program: "stv", name: "Board", settings: { candidate: "Ada" } });
  });
});
