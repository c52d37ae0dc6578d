package chain

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const zeros = 4

func node(name string, payments ...Payment) *Node {
	n, _ := NewNode(name, zeros)
	for _, payment := range payments {
		n.Submit(payment)
	}
	return n
}

func mine(n *Node, blocks int) []Block {
	for range blocks {
		for !n.Mine(10) {
		}
	}
	best, _ := n.Best()
	return best
}

func peer(n *Node) Peer {
	return func(_ context.Context, blocks []Block) error {
		for _, block := range blocks {
			if err := n.Add(block); err != nil {
				return err
			}
		}
		return nil
	}
}

func TestAReorganisationReversesOnlyTheDoubleSpend(t *testing.T) {
	honest := node("m1", Payment{"twice", "shop"}, Payment{"once", "shop"})
	wallet := Wallet{Owner: "shop"}
	wallet.Scan(mine(honest, 2))
	if len(wallet.Coins(2)) != 2 || len(wallet.Coins(3)) != 0 {
		t.Fatalf("the payments should have two confirmations: %v", wallet.scanned)
	}
	secret := mine(node("attacker", Payment{"twice", "attacker"}), 3)
	for length, want := range []int{2, 2, 2, 0} {
		if err := Announce(t.Context(), secret[:length], peer(honest)); err != nil {
			t.Fatal(err)
		}
		if wallet.Scan(mine(honest, 0)); len(wallet.Coins(1)) != want {
			t.Fatalf("after %d secret blocks the wallet has %v", length, wallet.Coins(1))
		}
	}
	if wallet.Scan(mine(honest, 1)); !slices.Equal(wallet.Coins(1), []string{"once"}) {
		t.Fatalf("the wallet has %v", wallet.Coins(1))
	}
}

func TestABlockNeedsWorkAndUnspentCoins(t *testing.T) {
	n := node("m1", Payment{"coin", "shop"})
	parent := mine(n, 1)[0].Hash()
	lazy := Block{Parent: parent, Miner: "m2"}
	for lazy.hasWork(zeros) {
		lazy.Nonce++
	}
	thief := Block{Parent: parent, Miner: "m2", Payments: []Payment{{"coin", "thief"}}}
	for !thief.hasWork(zeros) {
		thief.Nonce++
	}
	if n.Add(lazy) == nil || n.Add(thief) == nil || n.Submit(thief.Payments[0]) == nil {
		t.Fatal("the node has accepted it")
	}
}

func TestGossipReachesAPeerThatWasDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ahead, behind := node("m1"), node("m2")
		mine(ahead, 5)
		isBackAt := time.Now().Add(3 * time.Second)
		go ahead.Gossip(t.Context(), func(ctx context.Context, blocks []Block) error {
			if time.Now().Before(isBackAt) {
				return errors.New("down")
			}
			return peer(behind)(ctx, blocks)
		}, time.Second)
		time.Sleep(4 * time.Second)
		if best, _ := behind.Best(); len(best) != 5 {
			t.Fatalf("the peer has %d blocks", len(best))
		}
	})
}

// overJSON is a peer behind a transport that limits the size of a message.
func overJSON(n *Node) Peer {
	return func(ctx context.Context, blocks []Block) error {
		message, _ := json.Marshal(blocks)
		if len(blocks) > maxBatch || len(message) > 8<<20 {
			return errors.New("the message is too long")
		}
		var received []Block
		if err := json.Unmarshal(message, &received); err != nil {
			return err
		}
		return peer(n)(ctx, received)
	}
}

func TestNoPaymentCutsAMinerOffFromItsPeers(t *testing.T) {
	for _, coin := range []string{"\xff", strings.Repeat("c", 8<<20)} {
		branch := mine(node("m1", Payment{coin, "shop"}), 1)
		if err := Announce(t.Context(), branch, overJSON(node("m2"))); err != nil {
			t.Errorf("%.5q: %v", coin, err)
		}
	}
	if _, err := NewNode("\xff", zeros); err == nil {
		t.Error("a name that is not UTF-8 was accepted")
	}
}

func TestAPeerCatchesUpWithALongBranch(t *testing.T) {
	branch := mine(node("m1"), 130)
	for _, known := range []int{0, 20} {
		behind := node("m2")
		err := errors.Join(
			peer(behind)(t.Context(), branch[:known]),
			Announce(t.Context(), branch, overJSON(behind)),
		)
		if best, _ := behind.Best(); err != nil || len(best) != len(branch) {
			t.Errorf("from %d blocks it got to %d, error %v", known, len(best), err)
		}
	}
}

func TestPaymentsThatDoNotFitWaitForTheNextBlock(t *testing.T) {
	n := node("m1")
	for coin := range maxPayments + 1 {
		if err := n.Submit(Payment{strconv.Itoa(coin), "shop"}); err != nil {
			t.Fatal(err)
		}
	}
	if best := mine(n, 2); len(best[0].Payments) != maxPayments || len(best[1].Payments) != 1 {
		t.Fatalf("the blocks have %d and %d", len(best[0].Payments), len(best[1].Payments))
	}
}

func BenchmarkTry(b *testing.B) {
	for block := (Block{Miner: "m1"}); b.Loop(); block.Nonce++ {
		block.hasWork(zeros)
	}
}
