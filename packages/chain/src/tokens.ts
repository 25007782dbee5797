import type { Address } from "viem";

/** A widely used ERC-20 token. */
export type KnownToken = {
  readonly address: Address;
  readonly symbol: string;
  readonly decimals: number;
};

const decimals = { USDC: 6, USDT: 6, DAI: 18, EURC: 6, WETH: 18, "USDC.e": 6, WXDAI: 18 } as const;
type TokenSymbol = keyof typeof decimals;

/** By chain ID. USDC is always Circle's native token, never a bridged one. */
const addresses: Readonly<Record<number, Readonly<Partial<Record<TokenSymbol, Address>>>>> = {
  1: {
    USDC: "0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48",
    USDT: "0xdAC17F958D2ee523a2206206994597C13D831ec7",
    DAI: "0x6B175474E89094C44Da98b954EedeAC495271d0F",
    EURC: "0x1aBaEA1f7C830bD89Acc67eC4af516284b1bC33c",
    WETH: "0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2",
  },
  10: {
    USDC: "0x0b2C639c533813f4Aa9D7837CAf62653d097Ff85",
    USDT: "0x94b008aA00579c1307B0EF2c499aD98a8ce58e58",
    DAI: "0xDA10009cBd5D07dd0CeCc66161FC93D7c9000da1",
    WETH: "0x4200000000000000000000000000000000000006",
  },
  100: {
    "USDC.e": "0x2a22f9c3b484c3629090FeED35F17Ff8F88f76F0",
    WXDAI: "0xe91D153E0b41518A2Ce8Dd3D7944Fa863463a97d",
    WETH: "0x6A023CCd1ff6F2045C3309768eAd9E68F978f6e1",
  },
  137: {
    USDC: "0x3c499c542cEF5E3811e1192ce70d8cC03d5c3359",
    USDT: "0xc2132D05D31c914a87C6611C10748AEb04B58e8F",
    DAI: "0x8f3Cf7ad23Cd3CaDbD9735AFf958023239c6A063",
    WETH: "0x7ceB23fD6bC0adD59E62ac25578270cFf1b9f619",
  },
  8453: {
    USDC: "0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913",
    EURC: "0x60a3E35Cc302bFA44Cb288Bc5a4F316Fdb1adb42",
    WETH: "0x4200000000000000000000000000000000000006",
  },
  42161: {
    USDC: "0xaf88d065e77c8cC2239327C5EDb3A432268e5831",
    USDT: "0xFd086bC7CD5C481DCC9C85ebE478A1C0b69FCbb9",
    DAI: "0xDA10009cBd5D07dd0CeCc66161FC93D7c9000da1",
    WETH: "0x82aF49447D8a07e3bd95BD0d56f35241523fBab1",
  },
  80002: { USDC: "0x41E94Eb019C0762f9Bfcf9Fb1E58725BfB0e7582" },
  84532: { USDC: "0x036CbD53842c5426634e7929541eC2318f3dCF7e", EURC: "0x808456652fdb597867f38412077A9182bf77359F" },
  421614: { USDC: "0x75faf114eafb1BDbe2F0316DF893fd58CE46AA4d" },
  11155111: { USDC: "0x1c7D4B196Cb0C7B01d743Fbc6116a902379C7238", EURC: "0x08210F9170F89Ab7658F0B5E3fF39b0E03C594D4" },
  11155420: { USDC: "0x5fd84259d66Cd46123540766Be93DFE6D43130D7" },
};

/** Lists a chain's well-known tokens, most common first. A market accepts other tokens too, by address. */
export function tokensOf(chainId: number): readonly KnownToken[] {
  return Object.entries(addresses[chainId] ?? {}).map(([symbol, address]) => ({
    address,
    symbol,
    decimals: decimals[symbol as TokenSymbol],
  }));
}
