// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Tokens that approve and refuse in the ways of those that people hold. Their code is put at an address, so none has a constructor.

abstract contract Held {
    string public name;
    string public symbol;
    uint8 public decimals;
    mapping(address => uint256) public balanceOf;
    mapping(address => mapping(address => uint256)) public allowance;

    function setUp(string calldata symbol_, uint8 decimals_) external {
        (name, symbol, decimals) = (symbol_, symbol_, decimals_);
    }

    function mint(address to, uint256 amount) external {
        balanceOf[to] += amount;
    }

    function approve(address spender, uint256 amount) public virtual returns (bool) {
        allowance[msg.sender][spender] = amount;
        return _done();
    }

    function transfer(address to, uint256 amount) external returns (bool) {
        return transferFrom(msg.sender, to, amount);
    }

    function transferFrom(address from, address to, uint256 amount) public returns (bool) {
        if (from != msg.sender) {
            if (allowance[from][msg.sender] < amount) _refuse("allowance");
            allowance[from][msg.sender] -= amount;
        }
        if (balanceOf[from] < amount) _refuse("balance");
        balanceOf[from] -= amount;
        balanceOf[to] += amount;
        return _done();
    }

    function _refuse(string memory) internal pure virtual {
        revert();
    }

    function _done() internal view virtual returns (bool) {
        return true;
    }
}

/// Looks as if it took permits, takes none, and refuses without a word.
contract Mute is Held {
    string public constant version = "2";
    mapping(address => uint256) public nonces;

    function DOMAIN_SEPARATOR() public view returns (bytes32) {
        bytes32 kind = keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
        return keccak256(abi.encode(kind, keccak256(bytes(name)), keccak256(bytes(version)), block.chainid, this));
    }
}

/// Also EURC: ERC-2612 without EIP-5267, refusals in words, and an issuer that can pause it.
contract USDC is Mute {
    bytes32 public constant PERMIT_TYPEHASH = keccak256(
        "Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)"
    );
    bool private _paused;

    function pause() external {
        _paused = true;
    }

    function permit(
        address owner,
        address spender,
        uint256 value,
        uint256 end,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external {
        bytes32 signed = keccak256(abi.encode(PERMIT_TYPEHASH, owner, spender, value, nonces[owner]++, end));
        require(ecrecover(keccak256(abi.encodePacked(hex"1901", DOMAIN_SEPARATOR(), signed)), v, r, s) == owner);
        allowance[owner][spender] = value;
    }

    function _refuse(string memory what) internal pure override {
        revert(string.concat("ERC20: transfer amount exceeds ", what));
    }

    function _done() internal view override returns (bool) {
        require(!_paused, "Pausable: paused");
        return true;
    }
}

/// Its permits are of another kind.
contract DAI is Mute {
    bytes32 public constant PERMIT_TYPEHASH = keccak256(
        "Permit(address holder,address spender,uint256 nonce,uint256 expiry,bool allowed)"
    );

    function _refuse(string memory what) internal pure override {
        revert(string.concat("Dai/insufficient-", what));
    }
}

/// Returns nothing, and changes an allowance only by way of zero.
contract USDT is Held {
    function approve(address spender, uint256 amount) public override returns (bool) {
        require(amount == 0 || allowance[msg.sender][spender] == 0);
        return super.approve(spender, amount);
    }

    function _done() internal pure override returns (bool) {
        assembly {
            return(0, 0)
        }
    }
}

/// Takes any call, so a permit seems to work.
contract WETH is Held {
    fallback() external {}
}
