module demos/automatic-repair

go 1.26.0

require demos/kit v0.0.0

replace demos/kit => ../kit
