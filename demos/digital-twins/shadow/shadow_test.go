package shadow_test

import (
	"context"
	"errors"
	"testing"

	"demos/digital-twins/shadow"
)

type (
	desired  = shadow.Desired[int]
	reported = shadow.Reported[int]
)

func discard[S any](S) error { return nil }

func TestACommandWinsOnlyIfItKnowsOfTheChangeByHand(t *testing.T) {
	device := shadow.NewDevice(reported{}, discard)
	if err := device.SetByHand(18); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		command     desired
		want        int
		isCancelled bool
	}{
		{desired{Value: 25, Version: 1}, 18, true},
		{desired{Value: 23, Version: 3, ByHand: 1}, 23, false},
		{desired{Value: 22, Version: 2, ByHand: 1}, 23, false},
	} {
		err := device.Apply(step.command)
		got := device.State()
		if err != nil || got.Value != step.want || got.Cancelled != step.isCancelled {
			t.Fatalf("after %+v: %+v, error %v", step.command, got, err)
		}
	}
}

func TestTheTwinKeepsTheNewerReportAndTheFirstCommand(t *testing.T) {
	twin := shadow.NewTwin(shadow.Shadow[int]{}, discard)
	for _, report := range []reported{{Value: 22, Version: 2}, {Value: 21, Version: 1}} {
		if _, err := twin.Report(report); err != nil || twin.State().Reported.Value != 22 {
			t.Fatalf("after %+v: %+v, error %v", report, twin.State(), err)
		}
	}
	first := twin.Desire(desired{Value: 25, Version: 1})
	second := twin.Desire(desired{Value: 26, Version: 1})
	if first != nil || !errors.Is(second, shadow.ErrConflict) {
		t.Fatalf("got %v and %v", first, second)
	}
}

func TestAChangeThatIsNotSavedIsNotSeen(t *testing.T) {
	device := shadow.NewDevice(reported{}, func(reported) error { return errors.New("full") })
	before := device.State()
	if err := device.SetByHand(18); err == nil || device.State() != before {
		t.Fatalf("has %+v, error %v", device.State(), err)
	}
}

func TestTheTwinLearnsTheStateOfANewDevice(t *testing.T) {
	twin := shadow.NewTwin(shadow.Shadow[int]{}, discard)
	_, err := twin.Report(shadow.NewDevice(reported{Value: 20}, discard).State())
	if err != nil || twin.State().Reported.Value != 20 {
		t.Fatalf("has %+v, error %v", twin.State(), err)
	}
}

func TestATwinFromABackupCanCommandItsDevice(t *testing.T) {
	twin := shadow.NewTwin(shadow.Shadow[int]{Desired: desired{Value: 21, Version: 2}}, discard)
	device := shadow.NewDevice(reported{Value: 22, Version: 9, Handled: 8}, discard)
	exchange := func(_ context.Context, report reported) (desired, error) {
		return twin.Report(report)
	}
	if err := device.Sync(t.Context(), exchange); err != nil || device.State().Value != 22 {
		t.Fatalf("has %+v, error %v", device.State(), err)
	}
	err := errors.Join(
		twin.Desire(desired{Value: 25, Version: twin.State().Desired.Version + 1}),
		device.Sync(t.Context(), exchange),
	)
	if err != nil || device.State().Value != 25 {
		t.Fatalf("has %+v, error %v", device.State(), err)
	}
}

func sync(device *shadow.Device[int], twin *shadow.Twin[int]) error {
	return device.Sync(context.Background(), func(_ context.Context, r reported) (desired, error) {
		return twin.Report(r)
	})
}

func TestACommandThatARestoredTwinNumbersTooLowShowsAsCancelled(t *testing.T) {
	device := shadow.NewDevice(reported{}, discard)
	for _, value := range []int{21, 25} {
		twin := shadow.NewTwin(shadow.Shadow[int]{}, discard)
		err := twin.Desire(desired{Value: value, Version: 1})
		err = errors.Join(err, sync(device, twin), sync(device, twin))
		if got := twin.State().Reported; err != nil || got.Cancelled != (got.Value != value) {
			t.Fatalf("after asking for %d: %+v, error %v", value, got, err)
		}
	}
}

func TestADeviceThatHasLostItsStateIsRefused(t *testing.T) {
	twin := shadow.NewTwin(shadow.Shadow[int]{}, discard)
	first := sync(shadow.NewDevice(reported{Version: 9}, discard), twin)
	second := sync(shadow.NewDevice(reported{}, discard), twin)
	if first != nil || !errors.Is(second, shadow.ErrOtherDevice) {
		t.Fatalf("got %v and %v", first, second)
	}
}

func BenchmarkApply(b *testing.B) {
	device := shadow.NewDevice(reported{}, discard)
	for version := int64(1); b.Loop(); version++ {
		_ = device.Apply(desired{Value: 25, Version: version})
	}
}
