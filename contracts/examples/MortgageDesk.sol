// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IPoseidon1, IPoseidon6} from "../interfaces/IPoseidon.sol";
import {IQueryMarket} from "../interfaces/IQueryMarket.sol";
import {Quote} from "../types/Question.sol";

/// @title Example: a contract that acts on a query's answer
/// @notice Approves a loan once a payroll provider has proved that the applicant's income is high enough. An answer is
/// only true or false, so the desk must establish what was asked. It recomputes the query hash from its own policy. It
/// also checks the asker, verifier and dataset, because whoever signs the provider's quotes chooses those.
/// @dev Warning: calling {approve} permanently publishes the answer, its key and what was asked, including the
/// applicant's `person` hash. To keep those private, read the answer off chain.
contract MortgageDesk {
    /// @notice The lender's conditions for a loan.
    /// @param market the query market
    /// @param lender asks the questions, and checks the applicants' identity documents
    /// @param provider the data provider whose income records the desk trusts
    /// @param verifier the sealed-answer verifier, whose code the lender has checked
    /// @param attribute the ID of the income attribute
    /// @param minimum the minimum income, in the records' unit
    /// @param maxAge the maximum age of the answer's `asOf` date, in seconds
    struct Policy {
        IQueryMarket market;
        address lender;
        address provider;
        address verifier;
        uint256 attribute;
        uint64 minimum;
        uint40 maxAge;
    }

    /// @notice The query hash's inputs that don't come from the policy or the applicant's registration.
    /// @param nonce the question's nonce
    /// @param subjectRef a hash that hides the subject's ID
    /// @param asOf the date that the statement is about, in Unix seconds
    /// @param k the answer's decryption key
    struct Opening {
        uint128 nonce;
        uint256 subjectRef;
        uint40 asOf;
        uint256 k;
    }

    /// @notice The lender's conditions, fixed at deployment.
    Policy public policy;
    /// @notice The verifier's code hash at deployment.
    bytes32 public immutable verifierCodeHash;
    /// @notice The one-input Poseidon contract from circomlibjs.
    IPoseidon1 public immutable poseidon1;
    /// @notice The six-input Poseidon contract from circomlibjs.
    IPoseidon6 public immutable poseidon6;
    /// @notice Whether the lender accepts a dataset's records.
    mapping(bytes32 dataset => bool) public isAccepted;
    /// @notice The hash of an applicant's identity document, or zero if the lender hasn't registered them.
    mapping(address applicant => uint256 person) public personOf;
    /// @notice Whether an applicant's loan is approved.
    mapping(address applicant => bool) public isApproved;

    /// @notice The lender accepted a dataset.
    /// @param dataset the dataset's ID
    event DatasetAccepted(bytes32 indexed dataset);
    /// @notice The lender registered an applicant.
    /// @param applicant the applicant's account
    /// @param person the hash of their identity document
    event ApplicantRegistered(address indexed applicant, uint256 person);
    /// @notice An applicant's loan was approved.
    /// @param applicant the applicant's account
    /// @param query the hash of the query whose answer was true
    event LoanApproved(address indexed applicant, uint256 indexed query);

    /// @notice Only the lender can register applicants and accept datasets.
    error NotLender(address caller);
    /// @notice `person` must be nonzero, and fit in 248 bits.
    error PersonOutOfRange(uint256 person);
    /// @notice The lender hasn't registered this applicant.
    error UnknownApplicant(address applicant);
    /// @notice The loan is already approved.
    error AlreadyApproved(address applicant);
    /// @notice The quote's asker isn't the lender, or its verifier or code hash isn't the policy's.
    error NotOurQuestion(address asker, address verifier, bytes32 codeHash);
    /// @notice The lender hasn't accepted the quote's dataset, or the provider has revoked its Merkle root.
    error RecordsNotAccepted(bytes32 dataset, uint256 root);
    /// @notice The answer's date is too old, or in the future. All values are in Unix seconds.
    error DateOutOfRange(uint40 asOf, uint256 earliest, uint256 latest);
    /// @notice The answer is false.
    error IncomeTooLow(uint256 query);

    /// @param policy_ the lender's conditions
    /// @param poseidon1_ the one-input Poseidon contract from circomlibjs
    /// @param poseidon6_ the six-input Poseidon contract from circomlibjs
    constructor(Policy memory policy_, IPoseidon1 poseidon1_, IPoseidon6 poseidon6_) {
        policy = policy_;
        verifierCodeHash = policy_.verifier.codehash;
        (poseidon1, poseidon6) = (poseidon1_, poseidon6_);
    }

    /// @notice Permanently accepts a dataset's records.
    /// @dev Requirement: the caller is the lender.
    /// @param dataset the ID of one of the provider's datasets, whose definition the lender has checked
    function accept(bytes32 dataset) external {
        if (msg.sender != policy.lender) revert NotLender(msg.sender);
        isAccepted[dataset] = true;
        emit DatasetAccepted({dataset: dataset});
    }

    /// @notice Links an applicant's account to their identity.
    /// @dev Requirements: the caller is the lender; `person` is not zero and has at most 248 bits.
    /// @param applicant the applicant's account
    /// @param person the hash of the identity document that the lender has checked
    function register(address applicant, uint256 person) external {
        if (msg.sender != policy.lender) revert NotLender(msg.sender);
        if (person == 0 || person >> 248 != 0) revert PersonOutOfRange(person);
        personOf[applicant] = person;
        emit ApplicantRegistered({applicant: applicant, person: person});
    }

    /// @notice Approves a loan, given a true answer to the lender's question about this applicant. Anyone can call.
    /// @dev Requirements:
    /// - the applicant is registered, and not approved;
    /// - the answer's date is at most `maxAge` ago, and not in the future;
    /// - the lender asked, and the verifier is the one that it checked;
    /// - the dataset is accepted, and the provider hasn't revoked the Merkle root;
    /// - the market has an answer to exactly this query, and `k` decrypts it to true.
    /// @param applicant the applicant's account
    /// @param opening the query hash's remaining inputs
    /// @param quote the question's quote, from the market's `QuestionAsked` event
    /// @param nullifier the answer's nullifier, from the market's `QuestionAnswered` event
    function approve(address applicant, Opening calldata opening, Quote calldata quote, uint256 nullifier) external {
        uint256 person = personOf[applicant];
        if (person == 0) revert UnknownApplicant(applicant);
        if (isApproved[applicant]) revert AlreadyApproved(applicant);
        uint256 earliest = block.timestamp > policy.maxAge ? block.timestamp - policy.maxAge : 0;
        if (opening.asOf < earliest || opening.asOf > block.timestamp) {
            revert DateOutOfRange(opening.asOf, earliest, block.timestamp);
        }
        _requireOurs(quote);
        uint256 query = queryFor(person, opening);
        Quote memory asked = quote;
        // Overwrite both fields, so that the market only accepts this provider's answer to this query.
        (asked.provider, asked.query) = (policy.provider, query);
        if (!policy.market.answerTo(asked, nullifier, opening.k)) revert IncomeTooLow(query);
        isApproved[applicant] = true;
        emit LoanApproved({applicant: applicant, query: query});
    }

    /// @dev Reverts unless the quote names the lender, the policy's verifier, an accepted dataset and an unrevoked
    /// root.
    function _requireOurs(Quote calldata quote) private view {
        (address asker, address verifier, bytes32 codeHash) = (quote.asker, quote.verifier, quote.verifierCodeHash);
        if (asker != policy.lender || verifier != policy.verifier || codeHash != verifierCodeHash) {
            revert NotOurQuestion(asker, verifier, codeHash);
        }
        (, , bool isRevoked, ) = policy.market.rootOf(quote.dataset, quote.root);
        if (!isAccepted[quote.dataset] || isRevoked) revert RecordsNotAccepted(quote.dataset, quote.root);
    }

    /// @notice Computes the hash of the only query whose answer the desk accepts. See docs/protocol/circuits.md.
    /// @param person the hash of the applicant's identity document
    /// @param opening the query hash's remaining inputs
    /// @return the query hash
    function queryFor(uint256 person, Opening calldata opening) public view returns (uint256) {
        Policy memory p = policy;
        bytes32 context = keccak256(
            abi.encode(block.chainid, p.market, p.provider, p.lender, p.verifier, opening.nonce)
        );
        // The statement is `minimum <= value <= 2^64 - 1`. `negate` and the sealed-answer circuit's form are both zero.
        uint256 params = uint256(p.minimum) | (uint256(type(uint64).max) << 64) | (uint256(opening.asOf) << 128);
        return
            poseidon6.poseidon(
                [
                    uint256(context) >> 8,
                    opening.subjectRef,
                    person,
                    p.attribute,
                    params,
                    poseidon1.poseidon([opening.k])
                ]
            );
    }
}
