/** Pages of the documentation that the app carries, in the order of its help; the build turns links between them into links of the app. */
export const helpPages = {
  concepts: { title: "How it works", note: "A job and a question in pictures." },
  faq: { title: "Questions people ask", note: "What if they cheat? Who sees my data? What does it cost?" },
  glossary: { title: "What the words mean", note: "Short explanations, with a picture." },
  "first-job": { title: "Your first job in ten minutes", note: "With the command line and test money." },
  programs: { title: "Ready programs", note: "Draws, elections, payouts, and your own in Python." },
  certificates: { title: "Show others a result", note: "They check it themselves." },
  queries: { title: "Ask about a person", note: "With the command line, or from your own site." },
  domain: { title: "Answer questions about records you hold", note: "For payroll offices, banks and others." },
  provider: { title: "Run other people's programs", note: "Earn money with your computers." },
} as const;

/** Name of a page of the help. */
export type HelpPageName = keyof typeof helpPages;
